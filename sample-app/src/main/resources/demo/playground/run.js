export const FRAME_MILLIS = 50;
export const LONGEST_MILLIS = 600_000;
const PART_MILLIS = 10_000;
const RETRY_MILLIS = 1000;
/** So long before the first moment shown, messages may have left that are still under way. */
const BEFORE_MILLIS = 500;

/** One simulated cluster, as far as the server has told it. Asks for more in time. */
export class Run {

  /** Why the run does not continue, or null. */
  problem = null;

  #source = null;
  #retry = null;

  constructor(scenario, election, time) {
    this.scenario = scenario;
    this.election = election;
    this.frames = [];
    this.messages = [];
    this.leaderships = [];
    this.marks = [];
    this.begin = Math.max(0, Math.floor((time - BEFORE_MILLIS) / FRAME_MILLIS) * FRAME_MILLIS);
    this.end = this.begin;
    this.isOver = false;
    this.#load(time);
  }

  /** Whether a moment was told of. */
  has(time) {
    return time >= this.begin && this.frames.length > 0 && time <= this.frames.at(-1).at;
  }

  /** Whether the simulator has yet to respond for a moment, or with the timeline, which follows the first part. */
  awaits(time) {
    return (!this.has(time) || this.end === this.begin) && !this.isOver && !this.problem;
  }

  frameAt(time) {
    const index = Math.floor((time - this.begin) / FRAME_MILLIS);
    return this.frames[Math.max(0, Math.min(index, this.frames.length - 1))];
  }

  /** Under way at a moment. */
  messagesAt(time) {
    return this.messages.filter(message => message.at <= time && time < message.until);
  }

  /** When the next message leaves, null if that is not known yet. */
  nextAfter(time) {
    return this.messages.find(message => message.at > time)?.at ?? null;
  }

  /** Asks for what follows if there is little left. */
  ensure(time) {
    if (!this.#source && !this.isOver && this.end - time < PART_MILLIS / 2) {
      this.#load(this.end);
    }
  }

  close() {
    clearTimeout(this.#retry);
    this.#source?.close();
    this.#source = null;
    this.isOver = true;
  }

  #load(time) {
    const from = this.end;
    const until = Math.min(LONGEST_MILLIS, Math.ceil(Math.max(from, time) / FRAME_MILLIS) * FRAME_MILLIS + PART_MILLIS);
    if (from > until) {
      this.isOver = true;
      return;
    }
    const source = new EventSource(`run?${new URLSearchParams({
      plan: this.scenario.with('election', this.election).toString(), priorities: this.scenario.get('priorities'), from, until })}`);
    this.#source = source;
    const [leaderships, marks] = [[], []];
    const [frames, messages] = [this.frames.length, this.messages.length];
    const on = (name, handle) => source.addEventListener(name, event => handle(JSON.parse(event.data)));
    on('frame', frame => this.frames.push(frame));
    on('leadership', leadership => leaderships.push(leadership));
    on('mark', mark => marks.push(mark));
    on('message', ({ at, until: arrival, from: sender, to, kind }) => this.messages.push({
      at, from: sender, to, kind, lost: arrival < 0, until: arrival < 0 ? at + FRAME_MILLIS : arrival }));
    on('end', () => {
      Object.assign(this, { leaderships, marks });
      this.end = until + FRAME_MILLIS;
      this.#stop(source);
    });
    on('broken', ({ at, message }) => {
      Object.assign(this, { leaderships, marks });
      this.#fail(source, `The simulator found an invariant violation at ${at} ms: ${message}`);
    });
    on('refused', ({ message }) => this.#fail(source, message));
    source.onopen = () => { this.problem = null; };
    source.onerror = () => {
      // The closed source stays set, so that only the retry loads. It receives the whole part again.
      source.close();
      this.frames.length = frames;
      this.messages.length = messages;
      this.problem = 'The simulator is not responding. The run continues as soon as the demo is running again.';
      this.#retry = setTimeout(() => this.#load(time), RETRY_MILLIS);
    };
  }

  #fail(source, message) {
    this.isOver = true;
    this.#stop(source);
    this.problem = message;
  }

  #stop(source) {
    source.close();
    if (this.#source === source) {
      this.#source = null;
    }
  }
}
