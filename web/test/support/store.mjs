// A stand-in for the stores of storage.js. Its items are its own properties.

export class Store {
  constructor(items = {}) {
    Object.assign(this, items);
  }
  getItem(key) {
    return this[key] ?? null;
  }
  setItem(key, value) {
    this[key] = value;
    return true;
  }
  keys() {
    return Object.keys(this);
  }
  removeItem(key) {
    delete this[key];
  }
}
