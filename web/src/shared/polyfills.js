// What the pages use and iOS 15 lacks, as far as they use it. Each entry point imports this first.

/**
 * Adds the methods that are missing.
 * @param {object} target
 * @param {Record<string, (this: any, ...args: any[]) => unknown>} methods
 */
function provide(target, methods) {
  for (const [name, value] of Object.entries(methods))
    if (!Reflect.get(target, name))
      Object.defineProperty(target, name, { value, writable: true, configurable: true });
}

const arrays = [Array.prototype, Object.getPrototypeOf(Uint8Array.prototype)];

for (const prototype of [...arrays, String.prototype])
  provide(prototype, {
    at(index) {
      return this[index < 0 ? this.length + index : index];
    },
  });

for (const prototype of arrays)
  provide(prototype, {
    findLastIndex(matches) {
      let index = this.length - 1;
      while (index >= 0 && !matches(this[index], index, this)) index--;
      return index;
    },
    findLast(matches) {
      return this[this.findLastIndex(matches)];
    },
    toReversed() {
      return this.slice().reverse();
    },
    toSorted(compare) {
      return this.slice().sort(compare);
    },
    with(index, value) {
      const copy = this.slice();
      copy[index < 0 ? this.length + index : index] = value;
      return copy;
    },
  });

provide(Array.prototype, {
  toSpliced(...args) {
    const copy = this.slice();
    copy.splice(...args);
    return copy;
  },
});

provide(AbortSignal, {
  timeout(ms) {
    const controller = new AbortController();
    setTimeout(() => controller.abort(), ms);
    return controller.signal;
  },
});

provide(Object, { hasOwn: (object, key) => Object.prototype.hasOwnProperty.call(object, key) });
provide(globalThis, {
  structuredClone(value) {
    if (typeof value !== "object" || !value) return value;
    const entries = Object.entries(value).map(([key, item]) => [key, structuredClone(item)]);
    return Object.assign(Array.isArray(value) ? [] : {}, Object.fromEntries(entries));
  },
});
