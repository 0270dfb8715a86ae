// Types of hokm.js, the client of the protocol `hokm.v1`. The module needs `WebSocket`, but no DOM.

export type Suit = "S" | "H" | "D" | "C";
/** A rank (`23456789TJQKA`) and a suit, as in `"TD"`. */
export type Card = string;
/** Why a site's match has ended. The last two are only for a user who returns without a seat. */
export type Ending = "forfeit" | "no_show" | "abandoned" | "cancelled" | "time_limit" | "completed" | "conceded";
/** `name` is null for a user who never came. */
export interface Forfeiter { seat: number; name: string | null; cause: "left" | "time" | "no_show" }
/** `final` is false if two other players play on. `seat` is the former seat of a user who has none now. */
export interface Outcome {
  match: string; winner: number | null; score: number[]; forfeits: Forfeiter[]; final: boolean; seat: number | null;
  /** The key for `/v1/replays/KEY`; null if the match has not begun. */
  replay: string | null;
}
/** The terms of a table that a site or its matchmaker has arranged. A rematch has no `match`, `pool`, `stake`, `title` and time limit. */
export interface Terms {
  match: string | null;
  pool: string | null;
  stake: string | null;
  title: string | null;
  time_limit_ms: number | null;
  on_absence: "bot" | "forfeit";
  time_bank_ms: number | null;
  bots: boolean;
  hints: boolean;
  chat: boolean;
}

/** A message to the server. The connection adds the `id`. */
export interface Message { type: string; [field: string]: unknown }
/** An event in a frame of the type `events`. */
export interface TableEvent { type: string; [field: string]: unknown }
/** A message from the server. */
export interface Frame {
  type: string;
  re?: number | null;
  /** The code of an `error` or a `notice`. */
  code?: string;
  message?: string;
  token?: string | null;
  events?: TableEvent[];
  [field: string]: unknown;
}

export interface TableOptions {
  target?: number;
  turn_seconds?: number;
  bots_after?: number | null;
  public?: boolean;
  hosted?: boolean;
  stand_in?: boolean;
  players?: 2 | 3 | 4;
  no_trump?: boolean;
  redeal?: boolean;
}

/** The message that asks for a place at a table. With `auth`, `name` may be omitted. */
export type SeatRequest =
  | { type: "create"; name?: string; picture?: number; options?: TableOptions }
  | { type: "join"; room: string; name?: string; picture?: number; seat?: number; table?: string; options?: TableOptions }
  | { type: "quick"; name?: string; picture?: number; late?: boolean; short?: boolean }
  | { type: "watch"; room: string; name?: string; picture?: number; table?: string };

export interface Player {
  name: string;
  bot: boolean;
  online: boolean;
  picture?: number | null;
  /** Whether a bot plays for this player, who returns with a move or with `back`. */
  stand_in?: boolean;
}

export interface Turn {
  seat: number;
  action: "trump" | "play" | "discard" | "draw";
  hand: number;
  ply: number;
  /** The deadline on the clock of `Date.now()`, or null without a limit. */
  endsAt: number | null;
}

export interface Played { seat: number; card: Card }
export interface Hand { hand: number; hakem: number; winner: number; points: number; kot: "none" | "kot" | "hakem_kot" }

/** The table as one seat sees it. A change makes a new object. */
export interface State {
  readonly room: string | null;
  /** The secret of a friends' table, by which `join` finds it or opens it again. */
  readonly table: string | null;
  /** The site's ID of the match, if the site ordered it. */
  readonly ordered: string | null;
  readonly terms: Terms | null;
  /** The own seat, or null for a watcher. */
  readonly seat: number | null;
  readonly version: number;
  readonly phase: "waiting" | "choosing_hakem" | "choosing_trump" | "playing" | "over" | null;
  readonly seats: readonly (Player | null)[];
  readonly host: number | null;
  readonly options: TableOptions;
  readonly target: number;
  readonly matchNumber: number;
  /** The points of each team. With four players, team 0 has the seats 0 and 2. */
  readonly score: readonly number[];
  readonly tricks: readonly number[];
  readonly hand: number;
  readonly hands: readonly Hand[];
  readonly hakem: number | null;
  readonly trump: Suit | "saras" | "naras" | "tak_naras" | null;
  /** The own cards. */
  readonly cards: readonly Card[];
  /** How many cards each seat has. */
  readonly counts: readonly number[];
  /** The card that a player may keep in a turn to `draw`. */
  readonly offer: Card | null;
  readonly turn: Turn | null;
  readonly trick: readonly Played[];
  readonly lastTrick: { winner: number; cards: readonly Played[] } | null;
  readonly commitment: string | null;
  /** The result, in the phase `over`. */
  readonly match: { winner: number; seat: number | null } | null;
  readonly ending: Ending | null;
  /** The result that came with the `ending`. */
  readonly outcome: Outcome | null;
  /** The latest `table` message. `tally` is by seat, and `conceding` has the seats that offer to give up. */
  readonly notes: {
    bots: string; tally: readonly ({ won: number; lost: number } | null)[]; conceding: readonly number[]; conceded: boolean;
  };
  /** The latest own turn in which `claim` was possible. */
  readonly claimable: { hand: number; ply: number } | null;
  /** `count` includes the watchers without a name. With `chat`, those with a name may send `say` and `emote`. */
  readonly spectators: { count: number; named: readonly { ticket: number; name: string; picture: number; person: number }[]; chat: boolean };
  /** By seat, a number that identifies the player at any table and under any name. It is empty until the room has had a second person. */
  readonly people: readonly (number | null)[];
  /** By seat, the picture's URL and the label from the user's token. */
  readonly badges: readonly ({ picture: string | null; label: string | null } | null)[];
  /** By team, the seconds that were left of its share of the time limit after the latest move. */
  readonly timeLeft: readonly number[];
  /** In a pool's queue, how many more users a table needs, or null. */
  readonly missing: number | null;
  /** When bots take the free seats, on the clock of `Date.now()`, or null. */
  readonly botsAt: number | null;
  /** When a site's match is called off unless all its users are there, on the same clock, or null. */
  readonly joinBy: number | null;
  /** By seat, the milliseconds that were left of each time bank when a clock last started or stopped. */
  readonly banks: readonly number[];
  /** The users who have forfeited a match that goes on. */
  readonly forfeiters: readonly Forfeiter[];
  /** The seats that forfeit unless their players return, each with that time on the clock of `Date.now()`. */
  readonly forfeits: readonly { seat: number; at: number }[];
  /** A watcher's line has no seat. */
  readonly chat: readonly { seat: number | null; name: string; text?: string; emote?: string }[];
  /** The position in the line for a seat. */
  readonly queued: number | null;
  /** Why the room is paused, or null. */
  readonly paused: string | null;
}

export type Status =
  | { kind: "connecting" | "open" | "reconnecting" }
  /** Another connection has the seat now. This one does not return. */
  | { kind: "taken" }
  /** Only a `Client` has this status. `reason` is an error's code, an `Ending`, `removed` or `closed`. */
  | { kind: "closed"; reason: string };

/** The site's token for this player, or a function that returns the current one for each attempt. */
export type Auth = string | null | (() => string | null);

export interface ClientOptions {
  /** The socket, such as `wss://host/v1/play`. By default it is on the server of this module. */
  url?: string | URL;
  /** Either this or `token` is needed. */
  request?: SeatRequest;
  /** The `token` of an earlier client, whose seat this one resumes. */
  token?: string | null;
  auth?: Auth;
  /** A lasting random integer by which rooms recognise a guest. */
  key?: number;
  /** Called when `state` or `status` has changed. */
  onChange?: (client: Client) => void;
  /** Called for each frame, after `state` has it. */
  onFrame?: (frame: Frame) => void;
}

/** A place at a table with its state. It reconnects and resumes by itself until it is closed. */
export class Client {
  constructor(options: ClientOptions);
  readonly state: State;
  readonly status: Status;
  /** The secret that opens the seat. It changes with each resume. */
  readonly token: string | null;
  /** Rejects with an `Error` that has the refusal's `code`. */
  readonly joined: Promise<State>;
  /** The cards that the player may play or discard now; none in another player's turn. */
  readonly legalCards: Card[];
  /** Resolves to the reply, which can be an `error`. A move survives a lost connection. */
  send(message: Message): Promise<Frame>;
  /** Plays a card, or discards it if the turn asks for that. */
  play(card: Card): Promise<Frame>;
  trump(suit: Suit): Promise<Frame>;
  /** Breaks the connection as a network failure would, for tests. */
  drop(): void;
  /** Keeps the seat. To give it up, send `leave` first. */
  close(): void;
}

export interface ConnectionOptions {
  url: string | URL;
  /** After several failed sockets, this URL is polled instead, usually `/readyz`. It must have the page's origin. */
  healthURL?: string;
  first?: SeatRequest | null;
  token?: string | null;
  /** The last version that the caller has, for `token`. */
  version?: number;
  auth?: Auth;
  /** Fields for each request and resume, such as `key`. */
  client?: object;
  onFrame: (frame: Frame, isReply: boolean) => void;
  onStatus: (status: Status) => void;
  /** Whether the player needs the connection soon. A `ping` then follows 4 s of silence instead of 20 s. */
  isUrgent?: () => boolean;
  /**
   * Called when a pool's table is drawn. With false, the client waits outside the queue until its page is visible.
   * Without this function, any open socket counts as a sign of life.
   */
  isPresent?: () => boolean;
  /** A link is `slow` if its round trip is long or a reply is overdue, and `silent` when a `ping` is 4 s overdue. */
  onQuality?: (quality: "good" | "slow" | "silent") => void;
  /** Called with true when the link becomes `silent`, and with false at the next frame. */
  onSilence?: (isSilent: boolean) => void;
}

/** The connection and its resume without a state, for a client that shows events at its own pace. */
export class Connection {
  constructor(options: ConnectionOptions);
  readonly version: number;
  /** The usual time from a message to its reply, in milliseconds. */
  readonly roundTrip: number;
  /** `until` is the time after which the message is not repeated on a new connection. */
  send(message: Message, until?: number | null): Promise<Frame>;
  /** Repeats a refused request, with the current token of `auth`. */
  retry(): void;
  drop(): void;
  close(): void;
}

export const initial: State;
/** Returns the state after a frame. `now` is the time of its arrival, as from `Date.now()`. */
export function reduce(state: State, frame: Frame, now: number): State;
/** Returns the state after one event. It does not change `version`. */
export function applyEvent(state: State, event: TableEvent, now: number): State;
/** Returns the cards of `hand` that may be played on `trick`. */
export function legalCards(hand: readonly Card[], trick: readonly Played[]): Card[];
