// Reads the e-mails that a node writes. It is no parser for those of other senders.

/**
 * @param {string} source the headers and at least the first part
 * @returns {{to: string, subject: string, text: string}}
 */
export function parse(source) {
  const head = source.split("\r\n\r\n")[0].replace(/\r\n(?=[ \t])/g, "");
  const header = (/** @type {string} */ name) =>
    (new RegExp(`^${name}: (.*)`, "m").exec(head)?.[1] ?? "")
      .replace(/\?=\s+=\?/g, "?==?")
      .replace(/=\?utf-8\?b\?(.*?)\?=/gi, (_, word) => utf8(atob(word)));
  const part = /\n--(\S+)\r\nContent-Type: text\/plain.*\r\n.*: (\S+)\r\n\r\n([^]*?)(?:\r\n--\1|$)/;
  let [, , encoding, text = ""] = part.exec(source) ?? [];
  if (encoding === "base64") text = utf8(atob(text.replace(/\s/g, "").match(/(.{4})*/)?.[0] ?? ""));
  if (encoding === "quoted-printable")
    text = utf8(
      text.replace(
        /=(\r\n|\w\w)/g,
        (_, hex) => hex.trim() && String.fromCharCode(parseInt(hex, 16)),
      ),
    );
  return { to: header("To"), subject: header("Subject"), text };
}

/** @param {string} bytes one in each character */
const utf8 = (bytes) =>
  new TextDecoder().decode(Uint8Array.from(bytes, (byte) => byte.charCodeAt(0)));
