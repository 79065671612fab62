/** Writes only what changed, so that neither selection nor screen readers are disturbed. */
export function setText(target, text) {
  if (target.textContent !== String(text)) {
    target.textContent = text;
  }
}

/** An element with a text, which stays text whatever is in it. */
export function element(name, text = '', className = '') {
  const made = document.createElement(name);
  made.textContent = text;
  made.className = className;
  return made;
}

export function time(text) {
  return new Date(text).toLocaleTimeString([], { hourCycle: 'h23' });
}

/** With the day, unless it is today. */
export function moment(text) {
  const date = new Date(text);
  const today = new Date();
  const year = date.getFullYear() === today.getFullYear() ? undefined : 'numeric';
  const day = date.toDateString() === today.toDateString() ? '' : `${date.toLocaleDateString([], { year, month: 'short', day: 'numeric' })}, `;
  return day + time(text);
}

/** The viewer's time zone, in which all times are shown. */
export function zone() {
  return Intl.DateTimeFormat().resolvedOptions().timeZone;
}

/** Milliseconds of an ISO 8601 duration as the endpoint writes them, null without one. */
export function millis(duration) {
  const parts = /^PT(?:(\d+)H)?(?:(\d+)M)?(?:([\d.]+)S)?$/.exec(duration ?? '');
  return parts ? Math.round(1000 * ((parts[1] ?? 0) * 3600 + (parts[2] ?? 0) * 60 + Number(parts[3] ?? 0))) : null;
}

/** Milliseconds as people say them. */
export function span(value) {
  if (value === null) {
    return '–';
  }
  if (value < 1000) {
    return `${value} ms`;
  }
  const seconds = Math.floor(value / 1000);
  const [minutes, hours, days] = [60, 3600, 86400].map(unit => Math.floor(seconds / unit));
  return seconds < 60 ? `${(value / 1000).toFixed(1)} s`
    : minutes < 60 ? `${minutes} min ${seconds % 60} s`
    : hours < 24 ? `${hours} h ${minutes % 60} min`
    : `${days} d ${hours % 24} h`;
}

/** Milliseconds in their largest unit, for figures that should not change with every update. */
export function roughly(value) {
  const [size, unit] = [[86_400_000, 'd', 2], [3_600_000, 'h', 2], [60_000, 'min', 1]].find(([each, , least]) => value >= least * each) ?? [1000, 's'];
  return `${Math.floor(Math.max(0, value) / size)} ${unit}`;
}

/** The distance of a time from now, such as "5 min ago" or "in 3 h". */
export function relative(text, now) {
  const distance = Date.parse(text) - now;
  return Math.abs(distance) < 1000 ? 'now' : distance < 0 ? `${roughly(-distance)} ago` : `in ${roughly(distance)}`;
}

export function count(number, noun, plural = `${noun}s`) {
  return `${number.toLocaleString()} ${number === 1 ? noun : plural}`;
}

export function capitalized(text) {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** A constant of the endpoint in words: TIMED_OUT becomes "Timed out". */
export function inWords(constant) {
  return capitalized(constant.toLowerCase().replaceAll('_', ' '));
}

/** A ballot as people say it: its number, and who made it. */
export function ballot(value, nameOf = pid => `node ${pid}`) {
  return value?.pid ? `${value.n} (${nameOf(value.pid)})` : '–';
}
