// Reports one visit a day, from which the operator's dashboard counts returning players. The identifier
// is random and is used for nothing else.

import { keepVisit, savedVisit } from "./storage.js";

const DAY = 24 * 3600 * 1000;

const identifier = () => [...crypto.getRandomValues(new Uint32Array(4))].map((n) => n.toString(16).padStart(8, "0")).join("");

/// `send` sends a message and resolves to its reply.
export async function reportVisit(send, now = new Date()) {
  const today = Date.UTC(now.getFullYear(), now.getMonth(), now.getDate()) / DAY;
  const { visitor, day } = savedVisit() ?? { visitor: identifier(), day: null };
  if (day !== null && day >= today) return;
  keepVisit({ visitor, day });
  // Without storage, every connection would count as a new visitor.
  if (!savedVisit()) return;
  const reply = await send({ type: "visit", visitor, days: day === null ? null : today - day });
  if (reply.type === "ok") keepVisit({ visitor, day: today });
}
