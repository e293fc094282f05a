// Import this to make `Math.random` return the same numbers in every run.

const MODULUS = 2 ** 31 - 1;
let state = 123_456_789;
Math.random = () => {
  state = (state * 48_271) % MODULUS;
  return state / MODULUS;
};
