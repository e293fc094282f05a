// The e-mails that the cluster has sent.
import { html, useEffect, useState } from "/static/dev/vendor/preact.js";
import { usePolled } from "./data.js";
import { parse } from "./eml.js";

export function Inbox() {
  const [withCrowd, setWithCrowd] = useState(location.hash !== "#inbox");
  /** @type {[{id: string, source: string}[] | undefined, boolean]} */
  const [newest] = usePolled(withCrowd ? "/tour/mail" : "/tour/mail/own", 2000);
  // An open e-mail stays while newer ones push it off the list.
  const [open, setOpen] = useState(/** @type {{id: string, source: string} | null} */ (null));
  const mails = [...(newest ?? [])];
  if (open && !mails.some(({ id }) => id === open.id)) mails.push(open);
  useEffect(() => document.getElementById(location.hash.slice(1))?.scrollIntoView(), []);

  return html`<section id="inbox">
    <h2>Inbox</h2>
    <p class="soft">E-mails from the shop land here. Nothing is really sent.</p>
    <label class="choice">
      <input type="checkbox" checked=${!withCrowd} onChange=${() => setWithCrowd(!withCrowd)} />
      Hide e-mails to simulated buyers
    </label>
    ${mails.map((mail) => {
      const { to, subject, text } = parse(mail.source);
      const parts = text.split(/(https?:\/\/\S+)/).map((part, at) => at % 2 ? html`<a class="link" href=${part} target="_blank">${part}</a>` : part);
      const isOpen = open?.id === mail.id;
      const toggle = (/** @type {Event} */ click) => {
        click.preventDefault();
        setOpen(isOpen ? null : mail);
      };
      return html`<details key=${mail.id} open=${isOpen}>
        <summary onClick=${toggle}><b>${subject}</b> <span class="soft">${to}</span></summary>
        <p>${parts}</p>
      </details>`;
    })}
    ${newest?.length === 0 && html`<p>No e-mails yet. Buy a ticket in the shop to get one.</p>`}
  </section>`;
}
