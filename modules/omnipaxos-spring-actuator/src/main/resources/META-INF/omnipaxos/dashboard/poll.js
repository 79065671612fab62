/**
 * Calls `refresh` repeatedly while the page is visible. Each call begins after the previous one has ended.
 *
 * @return a function that refreshes as soon as possible
 */
export function poll(refresh, period) {
  let timer = null;
  let isBusy = false;
  let isWanted = false;
  async function run() {
    clearTimeout(timer);
    isWanted = isBusy;
    if (isBusy || document.hidden) {
      return;
    }
    isBusy = true;
    try {
      await refresh();
    } finally {
      isBusy = false;
      timer = setTimeout(run, isWanted ? 0 : period);
    }
  }
  document.addEventListener('visibilitychange', run);
  run();
  return run;
}
