## The list

your-tickets = Deine Tickets
no-tickets = Noch keine Tickets.
no-such-ticket = Dieses Ticket ist nicht hier.
past-events = Vergangene Veranstaltungen
bought-as-guest = Als Gast gekauft?
send-link-again = Wir schicken dir den Link noch einmal.
join-guests = Auch als Gast gekauft? Bestätige { $email }, dann erscheinen diese Tickets hier.
kept-unproved = Manche Tickets sind nur auf diesem Gerät und nicht in deinem Konto. Wenn du sie mit { $email } gekauft hast, bestätige diese Adresse, um sie hineinzuholen.
kept-elsewhere = Manche Tickets sind nur auf diesem Gerät und nicht in deinem Konto. Um sie zu ändern, öffne den Link in ihrer E-Mail. Wenn du sie mit einer anderen Adresse gekauft hast, kommen sie hinein, sobald du unter „Konto“ zu dieser Adresse wechselst.
kept-by-guest = Manche Tickets sind nur auf diesem Gerät. Um sie zu ändern, öffne den Link in ihrer E-Mail. Ein Konto hat alle Tickets deiner Adresse an einem Ort.
kept-logged-out = Du bist nicht mehr angemeldet, deshalb werden diese Tickets nicht aktualisiert. Wenn sie in deinem Konto sind, melde dich an. Öffne sonst den Link in ihrer E-Mail.
kept-ticket = Dieses Ticket ist nur auf diesem Gerät und wird nicht aktualisiert. Um es zu ändern, öffne den Link in seiner E-Mail oder hole es in dein Konto.
ticket-kept = Nur auf diesem Gerät
remove-from-device = Abmelden und die Tickets von diesem Gerät entfernen
remove-question = Tickets entfernen?
remove-text = Sie bleiben gültig, aber nur der Link in ihrer E-Mail öffnet sie wieder. Wenn diese E-Mail nicht angekommen ist, hast du sie nur auf diesem Gerät.
remove-submit = Abmelden und entfernen
ticket-outdated = Dieser Code gilt nicht mehr
kept-outdated = Das Ticket wurde woanders geändert, weitergegeben oder zurückgegeben. Wenn es noch dir gehört, findest du den Code in deinem Konto oder in deiner neuesten E-Mail.
ask-name = Wie heißt du? Das Personal findet deine Tickets unter diesem Namen.
save-name = Namen speichern
device-saving = Deine Tickets werden auf diesem Gerät gespeichert …
device-unsaved = Nicht offline gespeichert. Lade jedes Ticket als PDF herunter oder bring die E-Mail mit.
device-unsaved-dates = Nicht offline gespeichert. Lade deine Tickets als PDF herunter.
device-saved = Auf diesem Gerät gespeichert. Deine Tickets funktionieren auch ohne Netz.
not-updated = Wir können gerade nicht nach Änderungen sehen. Deine Tickets funktionieren trotzdem.
maybe-missing = Einige Tickets fehlen vielleicht noch. Bleib auf dieser Seite, dann erscheinen sie.
cancelled-own = Du bekommst dein Geld zurück.
cancelled-disputed = Du hast die Zahlung angefochten, deshalb entscheidet deine Bank über das Geld.
cancelled-received = Für ein Ticket, das dir geschickt wurde, bekommt das Geld zurück, wer es gekauft hat.
open-tickets = { $count ->
    [one] Ticket anzeigen
   *[other] { $count } Tickets anzeigen
}
visitor-logged-out = Deine Tickets
visitor-logged-out-text = Melde dich an, um sie zu sehen. Danach funktionieren sie auf diesem Gerät auch ohne Netz.
visitor-offered = Ein Ticket für dich
visitor-offered-text = Um das Ticket anzunehmen, melde dich mit der Adresse an, die die E-Mail bekommen hat, oder erstelle damit ein Konto.
visitor-by-mail = Sieh in dein Postfach
visitor-by-mail-text = Deine Tickets kommen per E-Mail, sobald die Zahlung bestätigt ist.
visitor-unpaid = Die Zahlung hat nicht geklappt.
visitor-unpaid-text = Es wurde nichts abgebucht. Versuche es noch einmal in dem Browser, in dem du die Tickets gewählt hast.

## One ticket

place-seat = { $section }, Reihe { $row }, Platz { $seat }
general-admission = Freie Platzwahl
place-label-section = Block
place-label-row = Reihe
place-label-seat = Platz
place-label-area = Bereich
place-label-gates = { $count ->
    [one] Eingang
   *[other] Eingänge
}
code-of = Einlasscode für { $place }
date-and-doors = { $date }, Einlass { $doors }
ticket-number = { $number } von { $count }
ticket-previous = Zurück
ticket-next = Weiter
ticket-pending = Unterwegs
ticket-issued = Gültig
ticket-offered = An { $to } geschickt
ticket-checked_in = Eingelassen
ticket-checked_out = Ausgecheckt
ticket-void = Nicht mehr gültig
ticket-transferred = Weitergegeben
ticket-past = Vorbei

## Actions

action-transfer = Weitergeben
action-withdraw = Zurückholen
action-refund = Zurückgeben
action-reissue = Neuer Code
action-pdf = PDF
action-wallet = Zum Wallet hinzufügen
about-transfer = { $place }. Wir schicken einen Link per E-Mail. Bis das Ticket angenommen ist, gilt es nicht am Einlass, und du kannst es zurückholen.
friend-email = E-Mail der anderen Person
send-ticket = Ticket senden
offered = { $count ->
    [one] Wir haben { $to } eine E-Mail geschickt.
   *[other] Wir haben { $to } in einer E-Mail { $count } Termine angeboten.
}
withdrawn = { $count ->
    [one] Das Ticket gehört wieder dir.
   *[other] Die Tickets für { $count } Termine gehören wieder dir.
}
about-refund = { $place }. Du hast { $paid } bezahlt und bekommst { $amount } zurück. Das Ticket wird sofort ungültig.
about-return = { $place }. Das Ticket wird sofort ungültig, und jemand anderes kann es bekommen.
refund-amount = { $amount } erstatten
refunded = { $amount } gehen zurück an dich. Das kann ein paar Tage dauern.
returned = Du hast dieses Ticket zurückgegeben.
error-wrong_state-not_buyer = Dieses Ticket wurde nicht mit deinem Konto gekauft. Wende dich für eine Rückgabe an den Veranstalter.
error-wrong_state-in_person = An der Kasse gekauft. Dort kannst du das Ticket zurückgeben und bekommst eine Erstattung direkt ausgezahlt.
about-reissue = Hat jemand deinen Code gesehen? Ersetze ihn. Ausdrucke, E-Mails, Screenshots und Wallet-Tickets mit dem alten Code gelten dann nicht mehr.
replace-code = Code ersetzen
reissued = { $count ->
    [one] Der alte Code gilt nicht mehr.
   *[other] Die alten Codes für { $count } Termine gelten nicht mehr.
}
error-wrong_state = Das ist nicht mehr möglich. Lade die Seite neu, um zu sehen, was sich geändert hat.
error-wrong_state-policy = Dieses Ticket lässt sich hier nicht mehr zurückgeben. Wende dich an den Veranstalter.
error-wrong_state-not_offered = Dieses Angebot ist nicht mehr offen. Lade die Seite neu.
error-wrong_state-transfers_closed = Tickets für diese Veranstaltung lassen sich nicht mehr weitergeben.
error-wrong_state-doors_open = Der Einlass läuft, daher lässt sich der Code nicht mehr ersetzen.
error-wrong_state-too_many_codes = Der Code wurde zu oft ersetzt. Melde dich überall ab und versuche es dann noch einmal.
invalid-to = Gib eine E-Mail-Adresse wie ada@example.com ein.
invalid-to-own_address = Das ist deine eigene Adresse. Gib die der anderen Person ein.

## After a purchase

order-paid = Du bist dabei!
order-paid-text = Deine Tickets erscheinen gleich hier und kommen auch per E-Mail.
order-waiting = Einen Moment
order-waiting-text = Deine Tickets erscheinen hier und kommen per E-Mail, sobald die Zahlung bestätigt ist.
order-over = Diese Bestellung hat sich geändert.
order-over-text = Ihre Tickets wurden zurückgegeben oder storniert. Näheres steht in deinen E-Mails.
sent-to = Deine Tickets sind auch unterwegs an { $email }.
paid-total = { $total } bezahlt
paid-in-person = { $total } an der Kasse bezahlt
paid-imported = { $total } in unserem früheren Ticketshop bezahlt
order-imported = Das ist deine Bestellung { $number }.
offer-account = Konto erstellen
why-account = Mit einem Konto hast du alle Tickets an einem Ort, auf allen Geräten.
transfer-needs-link = Ein Schritt fehlt: Öffne zur Bestätigung den Link in unserer E-Mail an { $email }, und sende das Ticket von dort.
send-account-link = Link per E-Mail schicken
account-link-sent = Öffne den Link, den wir an { $email } geschickt haben. Er gilt 30 Minuten.

## Bundles

my-next-date = Als Nächstes: { $name }
my-other-dates = Weitere Termine
my-more-dates = { $count ->
    [one] 1 weiterer Termin
   *[other] { $count } weitere Termine
}
my-dates-pending = Deine Buchung ist bestätigt. Die Tickets erscheinen gleich hier.
my-dates-pdf = Alle Termine als PDF
my-order-number = Bestellung { $number }
my-returns = Zurückgegebene Termine
my-return-due = Du bekommst diesen Anteil am Preis zurück.
my-return-unpaid = Keine Erstattung.
my-return-refunded = Deine Erstattung: { $amount }.
my-return-in-person = Hol dir deine Erstattung von { $amount } an der Kasse ab.
my-return-owed = Wir konnten dir { $amount } nicht erstatten. Wende dich an den Veranstalter.
my-return-disputed = Du hast die Zahlung angefochten. Über die { $amount } entscheidet deshalb deine Bank.
open-next-date = Nächsten Termin anzeigen
link-sent-to = Ein Link zu deinen Tickets ist unterwegs an { $email }.
ticket-part-of = Enthalten in { $name }
which-dates = Für welche Termine?
only-this-date = Nur { $date }
all-coming-dates = Alle kommenden Termine dieses Platzes ({ $count })
dates-skipped = { $count ->
    [one] 1 Termin wurde ausgelassen:
   *[other] { $count } Termine wurden ausgelassen:
}

## Offers and waiting lists

offer-title = Jemand hat dir ein Ticket für { $event } geschickt
accept-ticket = Ticket annehmen
offer-other-account = Dieses Ticket ging an eine andere Adresse als { $email }. Melde dich mit der Adresse an, die die E-Mail bekommen hat, oder erstelle damit ein Konto.
offer-expired = Dieses Angebot ist abgelaufen. Bitte den Absender um ein neues.
offer-taken-back = Der Absender hat dieses Angebot zurückgenommen oder hat das Ticket nicht mehr.
offer-cancelled = Diese Veranstaltung ist abgesagt, deshalb wird ihr Ticket nicht mehr angeboten.
offer-dates-title = Jemand hat dir { $count } Termine von { $name } geschickt
accept-dates = Alle { $count } Tickets annehmen
wait-position = { $count ->
    [one] Du bist Nummer { $position } auf der Warteliste, für 1 Ticket.
   *[other] Du bist Nummer { $position } auf der Warteliste, für { $count } Tickets.
}
wait-offer = { $count ->
    [one] 1 Ticket ist bis { $until } für dich reserviert.
   *[other] { $count } Tickets sind bis { $until } für dich reserviert.
}
wait-release = Tickets freigeben
wait-leave = Warteliste verlassen

paid-paypal = { $total } mit PayPal bezahlt
action-move = { $count ->
    [one] Platz wechseln
   *[other] Plätze wechseln
}
action-exchange = Umtauschen
about-exchange = Für einen anderen Termin oder eine andere Kategorie zahlst du den heutigen Preis, und wir erstatten die alten Tickets. Sind die neuen günstiger, erstatten wir die Differenz nicht.
exchange-which = Wähle die Tickets für den Umtausch.
exchange-date = Termin wählen
exchange-seats = Andere Plätze wählen
exchanged-pending = Wir schließen deinen Umtausch ab und schicken dir eine E-Mail.
exchanged-done = { $count ->
        [one] Dein altes Ticket ist jetzt ungültig.
       *[other] Deine alten Tickets sind jetzt ungültig.
    }
exchanged-refused = Wir konnten deine alten Tickets nicht zurücknehmen, deshalb hast du beide Bestellungen bezahlt. Der Veranstalter weiß Bescheid.
exchanged-cancelled = Es wurde nichts umgetauscht, weil ein Termin abgesagt ist. Seine Tickets werden voll erstattet.
about-move = Andere Plätze am selben Termin und in derselben Preiskategorie kosten nichts.
seats-changed = { $count ->
        [one] Dein Platz ist gewechselt. Nutze den neuen Code: Der alte gilt nicht mehr.
       *[other] Deine Plätze sind gewechselt. Nutze die neuen Codes: Die alten gelten nicht mehr.
    }
place-awaited = Dein neuer Platz
