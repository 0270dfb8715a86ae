// One attempt to continue a session on a second socket, because the balancer has sent `move`. The first socket
// serves until the second one is open. A failed attempt needs no timer, since the balancer repeats its request.

// In milliseconds. A paused room does not reply, and the balancer closes the first socket after a few seconds.
const REPLIES_WITHIN = 1000;
const DONE_WITHIN = 8000;

/** @typedef {{type: string, re?: number, [field: string]: unknown}} Frame */
/**
 * @typedef {object} MoveOwner
 * @property {() => boolean} awaitsReply whether a message on the first socket has no reply yet
 * @property {() => {id: number}} resume returns the message for the second socket
 * @property {(socket: WebSocket, reply: Frame) => void} succeeded
 * @property {(mayHaveSeat: boolean) => void} failed
 */

export class Move {
  #socket;
  #owner;
  /** @type {?number} The id of the `resume`, once it is sent. */
  #request = null;
  #deadline;
  #patience = 0;

  /**
   * @param {string} url
   * @param {MoveOwner} owner
   */
  constructor(url, owner) {
    this.#owner = owner;
    this.#socket = new WebSocket(url, "hokm.v1");
    this.#deadline = setTimeout(() => this.#fail(), DONE_WITHIN);
    this.#socket.onopen = () => {
      this.#patience = setTimeout(() => this.resume(), REPLIES_WITHIN);
      this.advance();
    };
    this.#socket.onmessage = ({ data }) => this.#received(JSON.parse(data));
    this.#socket.onerror = () => {};
    this.#socket.onclose = () => this.#fail();
  }

  /** Whether new messages must wait, so that none is under way when the first socket loses the seat. */
  get holdsMessages() { return this.#socket.readyState === WebSocket.OPEN; }

  /** Whether the first socket may have lost the seat to the second one. */
  get hasAsked() { return this.#request !== null; }

  /** Called after each frame of the first socket. */
  advance() {
    if (!this.#owner.awaitsReply()) this.resume();
  }

  /** Asks for the place now, if the second socket is open. */
  resume() {
    if (!this.holdsMessages || this.hasAsked) return;
    const message = this.#owner.resume();
    this.#request = message.id;
    this.#socket.send(JSON.stringify(message));
  }

  cancel() {
    this.#release();
    this.#socket.close();
  }

  /** @param {Frame} frame */
  #received(frame) {
    if (frame.re !== this.#request) return;
    if (frame.type === "error") return this.#fail(false);
    this.#release();
    this.#owner.succeeded(this.#socket, frame);
  }

  /** @param {boolean} mayHaveSeat whether the room may have given the seat to the second socket */
  #fail(mayHaveSeat = this.hasAsked) {
    this.cancel();
    this.#owner.failed(mayHaveSeat);
  }

  #release() {
    clearTimeout(this.#deadline);
    clearTimeout(this.#patience);
    this.#socket.onopen = this.#socket.onmessage = this.#socket.onclose = () => {};
  }
}
