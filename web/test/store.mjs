// A stand-in for `localStorage`. Like the real one, its items are its own properties.

export class Store {
  constructor(items = {}) {
    Object.assign(this, items);
  }
  getItem(key) {
    return this[key] ?? null;
  }
  setItem(key, value) {
    this[key] = value;
  }
  removeItem(key) {
    delete this[key];
  }
}
