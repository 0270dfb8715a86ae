test("a seat that cannot be reached now is asked for again, and one that is gone is not", () =>
  withSockets(({ frames, next, pass }) => {
    const first = next();
    first.open();
    first.hear({ type: "error", re: first.sent[0].id, code: "unavailable" });
    equal(frames, []);
    pass(RETRY);
    const second = next();
    second.open();
    const { type, token, version, id } = second.sent[0];
    equal([type, token, version], ["resume", "t", 7]);
    second.hear({ type: "error", re: id, code: "bad_token" });
    equal(frames.map((frame) => frame.code), ["bad_token"]);
  }));

test("an attempt that does not open, or opens and is not answered, is given up for another", () =>
  withSockets(({ next, pass }) => {
    const silent = next();
    pass(SOON + RETRY);
    equal(silent.readyState, 3, "the first");
    const mute = next();
    mute.open();
    pass(SOON + 2 * RETRY);
    equal(mute.readyState, 3, "the second");
    equal(next() !== undefined, true, "a third");
  }));

test("a network that is back replaces an attempt from before, which counts for nothing then", () =>
  withSockets(({ next }) => {
    const old = next();
    dispatchEvent(new Event("online"));
    const fresh = next();
    equal([old.readyState, fresh.readyState], [3, 0]);
    old.onopen();
    equal(old.sent, []);
  }));

test("a room that is slow is waited for while its gateway answers", () =>
  withSockets(({ connection, next, pass }) => {
    const socket = next().join();
    connection.send(CARD);
    for (let second = 0; second < 30; second++) {
      pass(1_000);
      const last = socket.sent.at(-1);
      if (last.type === "ping") socket.hear({ type: "pong", re: last.id });
    }
    equal(socket.readyState, 1);
  }));

test("a silence after a move is noticed soon, and the move is played once on the next connection", () =>
  withSockets(async ({ connection, next, pass }) => {
    const first = next().join();
    const reply = connection.send(CARD);
    pass(SOON + RETRY);
    equal([first.readyState, first.said.length], [3, 1]);
    const second = next().join();
    equal(second.said.map(({ card, hand, ply }) => [card, hand, ply]), [["AS", 1, 4]]);
    second.hear({ type: "ok", re: second.said[0].id, version: 8 });
    equal((await reply).type, "ok");
    second.close();
    pass(RETRY);
    equal(next().join().said, []);
  }));

test("what no connection took is sent on the next one, what one took is not", () =>
  withSockets(async ({ connection, next, pass }) => {
    const first = next().join();
    const taken = connection.send({ type: "say", text: "taken" });
    first.close();
    equal((await taken).code, "unavailable");
    connection.send({ type: "say", text: "kept" });
    pass(RETRY);
    const second = next();
    connection.send({ type: "bots" });
    second.join();
    equal(second.said.map(({ type, text }) => text ?? type), ["kept", "bots"]);
  }));

test("what is kept for the next connection has an end", () =>
  withSockets(async ({ connection, next }) => {
    next().join().close();
    const replies = Array.from({ length: 11 }, () => connection.send({ type: "emote", emote: "hello" }));
    equal((await replies.at(-1)).code, "unavailable");
  }));

test("a trump is not named after its turn: it would be the next hand's", () =>
  withSockets(async ({ connection, next, pass }) => {
    next().join().close();
    const late = connection.send({ type: "trump", suit: "S" }, Date.now() + 100);
    pass(RETRY);
    const socket = next().join();
    equal(socket.said, []);
    equal((await late).code, "interrupted");
  }));

test("an unanswered move is not sent to a new deal, and its sender learns that", () =>
  withSockets(async ({ connection, next, pass }) => {
    const first = next().join();
    const replies = [connection.send(CARD), connection.send({ type: "trump", suit: "S" })];
    first.close(1012);
    pass(RETRY);
    equal(next().join({ hand: 2 }).said, []);
    equal((await Promise.all(replies)).map(({ code }) => code), ["interrupted", "interrupted"]);
  }));

test("an unanswered card is sent again after a complete state of the same hand", () =>
  withSockets(({ connection, next, pass }) => {
    const first = next().join();
    connection.send(CARD);
    first.close();
    pass(RETRY);
    equal(next().join({ hand: 1 }).said.map(({ card }) => card), ["AS"]);
  }));

test("a server that returns after ten minutes is found within two seconds, with few failed sockets", () =>
  withSockets(async ({ statuses, next, pass }) => {
    let answer, failed = 0;
    globalThis.fetch = () => answer();
    const wait = async (milliseconds) => {
      pass(milliseconds);
      for (let step = 0; step < 5; step++) await null;
    };
    next().join().close(1012);
    const failures = [() => Promise.reject(new TypeError()), async () => ({ status: 502 }), () => new Promise(() => {})];
    for (let second = 0; second < 600; second++) {
      answer = failures[Math.floor(second / 200)];
      await wait(1_000);
      for (let socket; (socket = next()); failed++) socket.close();
    }
    equal([failed, statuses.at(-1).cause], [3, "restarting"]);
    answer = async () => ({ status: 200 });
    await wait(2_000);
    next().join().close();
    equal(statuses.at(-1).cause, "reconnecting");
  }));

test("a room that is unavailable for ten minutes is asked for every two seconds", () =>
  withSockets(({ frames, statuses, next, pass }) => {
    for (let time = 0; time < 600_000; time += 2_000) {
      const socket = next();
      socket.open();
      socket.hear({ type: "error", re: socket.sent[0].id, code: "unavailable" });
      pass(2_000);
    }
    equal([frames, statuses.at(-1).cause], [[], "awaiting.room"]);
  }));

test("each overloaded doubles the wait from 5 s, whatever failed before", () => withSockets(({ next, pass }) => {
  let socket = next();
  for (let outage = 0; outage < 2; outage++) {
    socket.join().hear({ type: "seat", seat: null, token: null });
    socket.close();
    pass(2_000);
    socket = next();
    for (const least of [5_000, 10_000, 20_000, 40_000, 40_000]) {
      socket.open();
      socket.hear({ type: "error", re: socket.sent[0].id, code: "overloaded" });
      let waited = 0;
      for (; !(socket = next()) && waited <= 2 * least; waited += 100) pass(100);
      equal(least <= waited && waited <= 2 * least, true, `${waited} ms, expected ${least} to ${2 * least}`);
    }
  }
}));

test("a reconnect uses the token of the latest seat, and watches after the seat was lost", () => withSockets(({ next, pass }) => {
  let socket = next().join();
  for (const [token, type] of [["moved", "resume"], [null, "watch"]]) {
    socket.hear({ type: "seat", seat: token && 2, token });
    socket.close();
    pass(5_000);
    socket = next().join();
    equal([socket.sent[0].type, socket.sent[0].token], [type, token]);
  }
}));

test("a watcher who got a seat but not yet its cards resumes with the complete state", () => withSockets(({ next, pass }) => {
  const socket = next().join();
  socket.hear({ type: "seat", seat: null, token: null });
  socket.hear({ type: "seat", seat: 2, token: "late" });
  socket.hear({ type: "events", version: 9, events: [] });
  socket.close();
  pass(5_000);
  equal(next().join().sent[0].version, 0);
}));

/// A seated connection. `answer(ms)` lets the server answer each message after that time, or never.
const withWatch = (body, options = {}) => {
  const reports = [], qualities = [], pings = [];
  return withSockets((tools) => {
    const socket = tools.next().join();
    let roundTrip = () => null;
    socket.send = (text) => {
      const { type, id } = JSON.parse(text), time = roundTrip();
      if (type === "ping") pings.push(Date.now());
      if (time !== null) setTimeout(() => socket.hear({ type: type === "ping" ? "pong" : "ok", re: id }), time);
    };
    const answer = (time) => { roundTrip = typeof time === "function" ? time : () => time; };
    return body({ ...tools, socket, reports, qualities, pings, answer });
  }, { onSilence: (isSilent) => reports.push(isSilent), onQuality: (quality) => qualities.push(quality), ...options });
};

test("an unanswered move shows a sign after 1 s and a warning after 6 s, until the next socket works", () =>
  withWatch(({ connection, socket, reports, qualities, next, pass }) => {
    connection.send(CARD);
    pass(999);
    equal(qualities, []);
    pass(5000);
    equal([qualities, reports], [["slow"], []]);
    pass(1);
    equal([reports, socket.readyState], [[true], 1]);
    pass(2000 + RETRY);
    next().join();
    equal([qualities, reports], [["slow", "silent", "good"], [true, false]]);
  }));

for (const [isNear, after] of [[true, 11_000], [false, 27_000]]) {
  test(`a dead socket is replaced after ${after} ms if the turn is ${isNear ? "near" : "far"}`, () =>
    withWatch(({ socket, pass }) => {
      pass(after - 1);
      equal(socket.readyState, 1);
      pass(1);
      equal(socket.readyState, 3);
    }, { isUrgent: () => isNear }));
}

for (const [roundTrip, expected] of [[0, []], [500, []], [900, ["slow"]], [1500, ["slow"]], [4900, ["slow"]]]) {
  test(`a round trip of ${roundTrip} ms keeps its socket, and gives at most a steady sign`, () =>
    withWatch(({ connection, socket, qualities, answer, pass }) => {
      const play = (moves) => Array.from({ length: moves }, () => [connection.send(CARD), pass(6000)]);
      answer(roundTrip);
      play(5);
      const settled = qualities.length;
      play(50);
      equal([qualities.slice(-1), qualities.length, qualities.includes("silent"), socket.readyState], [expected, settled, false, 1]);
      answer(50);
      play(12);
      equal(qualities.at(-1) ?? "good", "good");
    }));
}

test("jitter and stalls cause no warning, and at most ten pings a minute", () =>
  withWatch(({ connection, socket, reports, pings, answer, pass }) => {
    let seed = 1;
    const random = () => (seed = (seed * 48271) % 2147483647) / 2147483647;
    // Fast spells make each stall a surprise.
    for (const jitter of [1200, 0, 1200]) {
      answer(() => 300 + jitter * random() + (random() < 0.2 ? 3000 : 0));
      for (let move = 0; move < 500; move++) {
        connection.send(CARD);
        pass(500 + 9000 * random());
      }
    }
    equal([reports, socket.readyState], [[], 1]);
    equal([pings.length > 100, pings.every((time, index) => index < 10 || time - pings[index - 10] > 60_000)], [true, true]);
  }, { isUrgent: () => true }));

test("a busy table and a closed connection cost no ping", () =>
  withWatch(({ connection, socket, reports, pings, pass }) => {
    for (let version = 8; version < 60; version++) {
      pass(3900);
      socket.hear({ type: "events", version, events: [] });
    }
    connection.close();
    pass(60_000);
    equal([pings, reports], [[], []]);
  }, { isUrgent: () => true }));

test("an idle page pings every 20 s, and tests its socket when it is shown", () =>
  withWatch(({ connection, reports, pings, answer, pass }) => {
    answer(0);
    pass(65_000);
    equal([pings.length, reports], [3, []]);
    answer(null);
    connection.onWake();
    pass(5000);
    equal([pings.length, reports], [4, [true]]);
  }));

test("a page that was left has no socket until it is shown again", () =>
  withSockets(({ next, pass }) => {
    const socket = next().join();
    dispatchEvent(new Event("pagehide"));
    dispatchEvent(new Event("online"));
    pass(60_000);
    equal([socket.readyState, next()], [3, undefined]);
    dispatchEvent(new Event("pageshow"));
    equal(next().join().sent[0].type, "resume");
  }));

for (const [way, options, hangs] of [["new", { token: null, first: { type: "quick" } }], ["returning", {}], ["hanging", {}, true]]) {
  test(`a ${way} socket that is blocked is named so, and tried ever less often`, () =>
    withSockets(async ({ statuses, next, pass }) => {
      globalThis.fetch = async () => ({ status: 200 });
      const opened = [];
      let namedAt = null;
      for (let time = 0; time < 120_000; time += 100) {
        for (let socket; (socket = next()); opened.push(time)) if (!hangs) socket.close();
        for (let step = 0; step < 8; step++) await null;
        if (statuses.at(-1).cause === "blocked") namedAt ??= time;
        pass(100);
      }
      const early = opened.filter((time) => time < 40_000).length;
      equal(namedAt !== null && namedAt <= (hangs ? 17_000 : 7100), true, `named after ${namedAt} ms`);
      equal(early <= 14 && opened.length - early <= 11, true, `sockets at ${opened}`);
    }, options));
}

test("the first ping comes after 20 s", () =>
  withSockets(({ next, pass }) => {
    const socket = next().join();
    pass(19_999);
    equal(socket.sent.length, 1);
  }));

test("a socket's error has a listener, without which the library ws ends the process", () =>
  withSockets(({ next }) => equal(typeof next().onerror, "function")));
