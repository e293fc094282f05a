// Draws single seats at any size. The colour shows the price, the shape the state.

import { BLOCKED, FREE, HELD, isOrdinaryKind, RESTRICTED, SOLD } from "./state.js";

/** @import { Ink, Look } from "./colors.js" */

/**
 * Draws one seat centred at a point: a disc if it is free, a ring if it is held, and a
 * small dot if it is sold.
 * @param {CanvasRenderingContext2D} ctx
 * @param {number} x
 * @param {number} y
 * @param {number} r radius of a free seat
 * @param {{seat: number, state: number, level: number, kind: number}} shape
 * @param {Look} look
 */
export function paintSeat(ctx, x, y, r, { seat, state, level, kind }, look) {
  const square = !isOrdinaryKind(kind);
  if (look.isLent?.(seat)) {
    ctx.fillStyle = look.ink.soft;
    blob(ctx, x, y, r * 0.75, true);
    ctx.fillStyle = look.ink.paper;
    blob(ctx, x, y, r * 0.5, true);
    return;
  }
  if (state !== FREE && state !== HELD) {
    const isMarked = state === BLOCKED && look.marksBlocked === true;
    ctx.fillStyle = isMarked ? look.ink.text : look.ink.taken;
    blob(ctx, x, y, r * (isMarked ? 0.55 : state === SOLD ? 0.42 : 0.25), isMarked);
    return;
  }
  ctx.globalAlpha = look.dimmed[level] ? 0.18 : 1;
  ctx.fillStyle = look.colors[level];
  blob(ctx, x, y, state === HELD ? r * 0.88 : r, square);
  ctx.globalAlpha = 1;
  ctx.fillStyle = look.ink.paper;
  if (state === HELD) blob(ctx, x, y, r * 0.62, square);
  else if (kind === RESTRICTED && r > 3) ctx.fillRect(x - r, y + r * 0.48, r * 2, r * 0.16);
}

/**
 * Draws a seat that the user has selected or holds: a larger disc with a tick.
 * @param {CanvasRenderingContext2D} ctx
 * @param {number} x
 * @param {number} y
 * @param {number} r
 * @param {Ink} ink
 */
export function paintChosen(ctx, x, y, r, ink) {
  ctx.fillStyle = ink.paper;
  blob(ctx, x, y, r + 1.5, false);
  ctx.fillStyle = ink.text;
  blob(ctx, x, y, r, false);
  ctx.strokeStyle = ink.paper;
  ctx.lineWidth = Math.max(1, r * 0.2);
  ctx.beginPath();
  ctx.moveTo(x - r * 0.42, y + r * 0.02);
  ctx.lineTo(x - r * 0.12, y + r * 0.32);
  ctx.lineTo(x + r * 0.42, y - r * 0.32);
  ctx.stroke();
}

/**
 * A dot in a ring, for a seat that the user has a ticket for.
 * @type {typeof paintChosen}
 */
export const paintCurrent = (ctx, x, y, r, ink) => {
  for (const [at, share] of [1, 0.75, 0.45].entries()) {
    ctx.fillStyle = at === 1 ? ink.paper : ink.text;
    blob(ctx, x, y, r * share, false);
  }
};

/**
 * @param {CanvasRenderingContext2D} ctx
 * @param {number} x
 * @param {number} y
 * @param {number} r
 * @param {boolean} square
 */
function blob(ctx, x, y, r, square) {
  if (square || r < 1) return ctx.fillRect(x - r * 0.9, y - r * 0.9, r * 1.8, r * 1.8);
  ctx.beginPath();
  ctx.arc(x, y, r, 0, Math.PI * 2);
  ctx.fill();
}
