// What a gate keeps on the phone, in IndexedDB: a few named values, and its log.

/** @import { Line } from "./log.js" */

export class Store {
  /** @type {Promise<IDBDatabase> | null} */
  database = null;

  /**
   * @param {string} name
   * @returns {Promise<any>}
   */
  get(name) {
    return this.run("values", "readonly", (values) => values.get(name));
  }

  /**
   * @param {string} name
   * @param {unknown} value
   */
  async set(name, value) {
    await this.run("values", "readwrite", (values) => values.put(value, name));
  }

  /** @param {string} name */
  async delete(name) {
    await this.run("values", "readwrite", (values) => values.delete(name));
  }

  async names() {
    return (await this.run("values", "readonly", (values) => values.getAllKeys())).map(String);
  }

  /**
   * Oldest first.
   * @returns {Promise<Line[]>}
   */
  lines() {
    return this.run("log", "readonly", (log) => log.getAll());
  }

  /**
   * Adds or replaces lines, and returns the number of the last one.
   * @param {Line[]} lines at least one
   */
  async put(lines) {
    return Number(
      await this.run(
        "log",
        "readwrite",
        (log) => lines.map((line) => log.put(line))[lines.length - 1],
      ),
    );
  }

  /** @param {Line[]} lines at least one */
  async remove(lines) {
    await this.run(
      "log",
      "readwrite",
      (log) => lines.map((line) => log.delete(line.number ?? 0))[0],
    );
  }

  /**
   * Resolves when the transaction is on the disk. Safari drops connections in the background, so a
   * failure gets one more attempt.
   * @template T
   * @param {string} name
   * @param {IDBTransactionMode} mode
   * @param {(store: IDBObjectStore) => IDBRequest<T>} work
   * @returns {Promise<T>}
   */
  async run(name, mode, work, isRetry = false) {
    try {
      const transaction = (await (this.database ??= open())).transaction(name, mode, {
        durability: "strict",
      });
      const request = work(transaction.objectStore(name));
      return await new Promise((done, failed) => {
        transaction.oncomplete = () => done(request.result);
        transaction.onabort = () => failed(transaction.error);
      });
    } catch (error) {
      this.database = null;
      if (isRetry) throw error;
      return this.run(name, mode, work, true);
    }
  }
}

/** @returns {Promise<IDBDatabase>} */
function open() {
  return new Promise((done, failed) => {
    const request = indexedDB.open("boxoffice.gate", 1);
    request.onupgradeneeded = () => {
      request.result.createObjectStore("values");
      request.result.createObjectStore("log", { keyPath: "number", autoIncrement: true });
    };
    request.onsuccess = () => done(request.result);
    request.onerror = () => failed(request.error);
  });
}
