### What the node writes into pages and calendars, in the language of the setting site.language.

page-description = Finde Veranstaltungen und kaufe Tickets.
page-needs-script = Aktiviere JavaScript, um Tickets zu kaufen.
page-postponed = Verschoben

## The waiting page without JavaScript. It also uses wait.ftl.

page-thousands-separator = { "." }
page-join = Ohne JavaScript kannst du dich mit deiner E-Mail-Adresse anstellen und deine Position behalten.
page-join-again-text = Warst du schon dran, oder hat dir der Veranstalter einen neuen Code gesendet?
page-join-again = Stell dich noch einmal an. Du verlierst nichts.
page-try-again = Gerade gibt es zu viele Anfragen. Versuche es in { $seconds } Sekunden noch einmal.
page-draw = Das Los entscheidet über die Reihenfolge. Es ist egal, wann du dich angestellt hast.
page-counts = Personen vor dir: { $ahead }. Verfügbare Tickets: { $free }.
page-none-free = { wait-none-free } Um dich einzutragen, öffne die Seite der Veranstaltung in einem Browser mit JavaScript.
page-turn = Um Tickets zu wählen, öffne diese Seite in einem Browser mit JavaScript und stell dich dort mit derselben E-Mail-Adresse an. Du bleibst dran, aber die Tickets können ausgehen.
page-paused = Du bist dran, sobald es weitergeht. Wenn du schon eingetreten bist, kannst du weiter Tickets wählen: Öffne diese Seite in einem Browser mit JavaScript und stell dich dort mit derselben E-Mail-Adresse an.
page-no-queue = Du musst nicht mehr warten
page-to-event = Zur Veranstaltung
