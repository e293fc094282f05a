### What the node writes into pages and calendars, in the language of the setting site.language.

page-description = Find events and buy tickets.
page-needs-script = Enable JavaScript to buy tickets.
page-postponed = Postponed

## The waiting page without JavaScript. It also uses wait.ftl.

page-thousands-separator = ,
page-join = Without JavaScript, you can join with your e-mail address and keep your place.
page-join-again-text = Have you used this place, or has the organiser sent you a new code?
page-join-again = Join again. You lose nothing.
page-try-again = Too many requests right now. Try again in { $seconds } seconds.
page-draw = A draw decides the order. It does not matter when you joined.
page-counts = People before you: { $ahead }. Tickets left: { $free }.
page-none-free = { wait-none-free } To join it, open the event's page in a browser with JavaScript.
page-turn = To choose tickets, open this page in a browser with JavaScript, and join with the same e-mail address there. Your turn does not expire, but tickets can run out.
page-paused = It is your turn when it continues. If you have already entered, you can still choose tickets: open this page in a browser with JavaScript, and join with the same e-mail address there.
page-no-queue = You no longer need to wait
page-to-event = Go to the event
