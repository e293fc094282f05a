### The waiting page. The node reads these texts too.

wait-queue = Warteschlange
wait-busy = Einen Moment ...
wait-postponed = Verschoben
wait-progress = So weit ist die Warteschlange bis zu deiner Nummer vorgerückt
wait-free = Verfügbare Tickets
wait-price = Preis
wait-price-free = Kostenlos
wait-price-range = { $min } bis { $max }
wait-price-moves = Die Preise können zwischen { $floor } und { $ceiling } steigen und fallen. Dein Preis steht fest, sobald du Tickets reservierst.
wait-price-tiers = Die Preise ändern sich in Stufen zwischen { $floor } und { $ceiling }. Dein Preis steht fest, sobald du Tickets reservierst.
wait-people = Wartende
wait-waitlist = Zur Warteliste
wait-help = Diese Seite aktualisiert sich selbst. Sobald du dich angestellt hast, kannst du sie schließen: Deine Position bleibt. Auf einem anderen Gerät findest du sie wieder, wenn du dich dort genauso anstellst.
wait-plain = Wenn diese Seite nicht funktioniert, nimm die einfache.
wait-minutes = { $count } { $count ->
    [one] Minute
   *[other] Minuten
}
wait-hours = { $count } Stunden

## Joining

wait-join = Jetzt anstellen
wait-join-early = Es ist egal, wann du dich anstellst.
wait-join-late = Du bist Nummer { $number }, wenn du dich jetzt anstellst.
wait-join-as = Du stellst dich als { $name } an.
wait-drained = Anstellen und eintreten
wait-drained-text = Alle können jetzt ohne Wartezeit eintreten.
wait-email = E-Mail
wait-address-meant = Meinst du { $meant }?
wait-address-incomplete = Diese Adresse sieht unvollständig aus. Prüfe sie.
wait-address-correct = Ja, korrigieren
wait-address-keep = { $typed } behalten
wait-password = Passwort
wait-code = Code aus der E-Mail
wait-send-code = Code senden
wait-code-sent = Wir senden dir einen Code. Das kann einige Minuten dauern.
wait-no-email = Keine E-Mail? Noch einmal versuchen
wait-with-account = Mit deinem Konto anstellen
wait-log-in = Anmelden und anstellen
wait-other-way = Auf andere Weise teilnehmen
wait-invitation = Du brauchst eine Einladung. Öffne den Link darin.
wait-prove = Am Presale teilnehmen
wait-prove-text = Die Tickets sind pro Person begrenzt. Bestätige, wer du bist, dann kannst du ohne Wartezeit kaufen.

## Waiting

wait-joined = Du bist in der Warteschlange
wait-joined-early = Es ist egal, wann du dich angestellt hast.
wait-number = Du bist Nummer { $number }
wait-seats = { $free } { $free ->
    [one] Ticket ist
   *[other] Tickets sind
} noch zu haben.
wait-likely = Nummern bis etwa { $last } bekommen meist eins.
wait-unlikely = Nummern über { $last } bekommen selten eins.
wait-none-free = Im Moment ist nichts frei, außer vielleicht barrierefreien Plätzen. Sind alle anderen verkauft, gehen zurückgegebene Tickets zuerst an die Warteliste.
wait-kept = Die freien Plätze sind bis { $time } für Tickets zurückgehalten, die für mehrere Termine gelten. Was übrig bleibt, kommt danach in den Verkauf.
wait-ahead = { $ahead } { $ahead ->
    [one] Person ist
   *[other] Personen sind
} vor dir.
wait-ahead-for = { $ahead } { $ahead ->
    [one] Person ist
   *[other] Personen sind
} vor dir. Das dauert etwa { $duration }.
wait-paused = Die Warteschlange pausiert
wait-paused-turn = Du bist dran, sobald es weitergeht. Wenn du auf einem anderen Gerät schon eingetreten bist, kannst du es jetzt auch hier.
wait-sales-paused = Der Verkauf pausiert. Alle behalten ihre Position.
wait-opens = Der Verkauf beginnt am { $time }.
wait-not-open = Der Verkauf hat noch nicht begonnen.
wait-cancelled = Diese Veranstaltung ist abgesagt
wait-closed = Der Verkauf ist beendet

## Entering

wait-turn = Du bist dran
wait-turn-text = Sobald du eintrittst, hast du { $duration }, um Tickets zu reservieren. Du bleibst dran, aber die Tickets können ausgehen.
wait-enter = Eintreten und Tickets wählen
wait-enter-as = Du trittst als { $email } ein.
wait-replaces-account = Dieser Platz gehört nicht zu deinem Konto { $email }. Um ihn zu nutzen, kaufst du als Gast, und dieser Browser meldet sich ab.
wait-log-out-and-enter = Abmelden und eintreten
wait-needs-email = Gib deine E-Mail-Adresse ein. Dorthin senden wir deine Tickets.
wait-entered = Du kannst Tickets wählen
wait-entered-text = Du kannst sie bis { $time } reservieren.
wait-choose = Tickets wählen

## The draw

wait-draw = Auslosung
wait-draw-at = Am { $time } entscheidet das Los über die Reihenfolge aller, die sich bis dahin angestellt haben.
wait-draw-now = Gleich wird ausgelost.
wait-draw-beacon = Gleich wird ausgelost, mit einer öffentlichen Zufallszahl ({ $beacon }), die noch niemand kennt.
wait-draw-late = Die Auslosung wartet auf eine öffentliche Zufallszahl ({ $beacon }), die sich verspätet.
wait-draw-none = Keine, niemand stand vorher an
wait-draw-done = Hat stattgefunden
wait-rules = So entsteht die Reihenfolge
wait-rules-order = Alle, die sich vor der Auslosung anstellen, haben die gleiche Chance. Wer später kommt, reiht sich dahinter ein.
wait-rules-limits = Niemand kann sich eine Position aussuchen, und alle können die Auslosung nachrechnen. Sie verhindert aber nicht, dass sich jemand mit mehreren Identitäten anstellt. Und der Veranstalter könnte Personen hinzufügen, bis ihm das Ergebnis passt, es sei denn, die Liste wird veröffentlicht, bevor eine öffentliche Zufallszahl entscheidet.
wait-check = Meine Position prüfen
wait-check-right = Dein Browser hat nachgerechnet: Du stehst als Nummer { $number } in der Liste der Auslosung, und deine Position folgt aus dem zugesagten Geheimnis.
wait-check-secret = Das Geheimnis der Auslosung ist nicht das zugesagte.
wait-check-list = Du stehst nicht in der Liste der Auslosung.
wait-check-seed = Die Auslosung wurde nicht wie angekündigt berechnet.

## Failures. A refusal has the text of its reason, or else that of its code.

wait-failed = Etwas ist schiefgegangen
wait-crowded = Gerade ist viel los. Nächster Versuch in { $seconds } Sekunden.
wait-offline = Keine Verbindung. Nächster Versuch in { $seconds } Sekunden.
wait-keep-open = Lass diese Seite offen.
wait-too-many = Zu viele Anfragen. Versuche es in { $duration } noch einmal.
wait-network = Wenn du in einem geteilten WLAN bist, versuche es mit mobilen Daten.
wait-error = Das hat nicht geklappt. Lade die Seite neu und versuche es noch einmal.
wait-error-validation_failed = Prüfe deine E-Mail-Adresse oder deinen Link und stell dich noch einmal an.
wait-error-wrong_code = Das ist nicht der Code aus der E-Mail.
wait-error-not_accepted = Auf diese Weise kannst du dich hier nicht anstellen.
wait-error-other_person = Melde dich im Shop mit der Adresse an, mit der du dich angestellt hast.
wait-error-unauthenticated = Du bist nicht angemeldet.
wait-error-bad_credentials = E-Mail oder Passwort stimmt nicht.
wait-error-second_factor_required = Melde dich zuerst im Shop an und lade dann diese Seite neu.
wait-error-account_suspended = Dieses Konto ist gesperrt. Wende dich an den Veranstalter.
wait-error-email_unconfirmed = Bestätige zuerst deine E-Mail-Adresse. Den Link kannst du in deinem Konto anfordern.
wait-error-forbidden = Dieses Konto oder seine E-Mail-Adresse ist zu neu für diese Warteschlange.
wait-error-queue_full = Die Warteschlange ist voll.
wait-error-paused = Die Warteschlange pausiert. Alle behalten ihre Position.
wait-error-not_your_turn = Andere sind vor dir dran.
wait-error-not_in_queue = Stell dich noch einmal an. Deine Zeit zum Kaufen ist um, oder deine Position gilt nicht mehr.
