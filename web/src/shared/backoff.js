// When pages repeat a request.

/**
 * The pause before the next attempt, in milliseconds. It doubles with each attempt, and is never
 * shorter than the server asked for. Part of it is random, so that a crowd spreads out.
 * @param {number} attempt from 0
 * @param {[first: number, longest: number]} range of the pause if the server asks for none
 * @param {string | null} [retryAfter] the header, in seconds
 */
export function backoff(attempt, [first, longest], retryAfter, random = Math.random) {
  const asked = (Number(retryAfter) || 0) * 1000 * (1 + random() / 4);
  return Math.max(asked, Math.min(first * 2 ** attempt, longest) * (0.5 + random() / 2));
}
