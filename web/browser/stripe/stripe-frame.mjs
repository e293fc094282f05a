// The script of stripe.html: checks the card's fields, and gets a token from the sandbox provider.

const settings = new URLSearchParams(location.search);
const form = document.querySelector("form");
const methods = settings.get("methods").split(",");
if (!methods.includes("paypal")) form.paypal.closest("label").style.display = "none";
const digits = (name) => String(new FormData(form).get(name)).replace(/\D/g, "");
const emit = (event, rest) =>
  parent.postMessage({ event, height: form.offsetHeight, ...rest }, "*");
for (const [name, value] of settings) document.body.style.setProperty(`--${name}`, value);

function submit() {
  if (form.paypal.checked) return { selectedPaymentMethod: "paypal" };
  const sum = [...digits("number")]
    .reverse()
    .reduce((sum, digit, at) => sum + (at % 2 ? (+digit * 2) % 9 || +digit : +digit), 0);
  const [, code, message] =
    [
      [digits("number").length < 16, "incomplete_number", "Your card number is incomplete."],
      [sum % 10 !== 0, "invalid_number", "Your card number is invalid."],
      [digits("expiry").length < 4, "incomplete_expiry", "Your card's expiry date is incomplete."],
      [digits("cvc").length < 3, "incomplete_cvc", "Your card's security code is incomplete."],
    ].find(([fails]) => fails) ?? [];
  form.querySelector("p").textContent = String(message ?? "");
  return code
    ? { error: { type: "validation_error", code, message } }
    : { selectedPaymentMethod: "card" };
}

async function token() {
  const card = {
    "payment_method_data[type]": form.paypal.checked ? "paypal" : "card",
    "payment_method_data[card][number]": digits("number"),
  };
  const body = new URLSearchParams({ key: settings.get("key"), ...card });
  for (const method of methods) body.append("client_context[payment_method_types][]", method);
  try {
    const answer = await (
      await fetch("https://api.stripe.com/v1/confirmation_tokens", { method: "POST", body })
    ).json();
    return answer.error ? answer : { confirmationToken: answer };
  } catch {
    return {
      error: { type: "api_connection_error", message: "We are experiencing connection issues." },
    };
  }
}

addEventListener("message", async ({ data, ports }) =>
  ports[0].postMessage(await { submit, token }[data]()),
);
form.addEventListener("input", () => emit("change"));
new ResizeObserver(() => emit("resize")).observe(form);
const refuse = (message) =>
  emit("loaderror", { error: { type: "invalid_request_error", message } });
if (!settings.get("key").startsWith("pk_test_")) refuse("Invalid API Key provided.");
else if (methods.every((method) => settings.get("active").includes(method))) emit("ready");
else refuse('The payment method type "paypal" is invalid.');
