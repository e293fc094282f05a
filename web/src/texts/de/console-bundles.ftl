## A new bundle

c-bundle = Paket
c-bundle-create = Paket anlegen
c-bundle-new = Neues Paket
c-bundle-back = Zurück zur Veranstaltung
c-bundle-too-few = Ein Paket braucht mindestens zwei kommende Termine mit demselben Saalplan. Lege sie zuerst an und veröffentliche sie.
c-bundle-plan = Saalplan
c-bundle-plan-text = Alle Termine eines Pakets haben denselben Saalplan und dieselbe Währung.
c-bundle-plan-option = { $venue }: { $count } Termine
c-bundle-text = Eine Dauerkarte, ein Abo oder ein Festivalpass. Bild, Beschreibung und Fragen kommen zunächst vom ersten Termin.
c-bundle-name-text = Fans sehen ihn, etwa „Dauerkarte“ oder „Wochenendticket“.
c-bundle-dates = Termine
c-bundle-dates-text = Wer kauft, zahlt einmal und bekommt für jeden Termin ein Ticket.
c-bundle-all-dates = Alle Termine auswählen
c-bundle-other-draft = Veröffentliche zuerst diesen Entwurf.
c-bundle-other-plan = Er hat einen anderen Saalplan.
c-bundle-other-currency = Er hat eine andere Währung.
c-bundle-places-text = Die Termine leihen sie dem Paket und verkaufen den Rest als Einzeltickets. Das Paket bekommt nur, was an jedem Termin frei ist.
c-bundle-free = Am ersten Termin frei: { $count }
c-bundle-prices-text = Für alle Termine zusammen. Der Vorschlag liegt { $percent } % unter dem regulären Preis der Einzeltickets.
c-bundle-prices-later = Die Preise erscheinen, sobald du Plätze gewählt hast.
c-bundle-single = Als Einzeltickets: { $amount }
c-fold-weights = Anteile der Termine
c-bundle-weights-usual = Nach den Preisen der Termine.
c-bundle-weights-own = Nach deinen Gewichten.
c-bundle-weights-text = Wenn du einen Termin absagst oder erstattest, geht sein Anteil zurück. Für andere Anteile gib bei jedem Termin eine ganze Zahl ein, etwa 1, 2 und 1.
c-bundle-share = { NUMBER($percent, maximumFractionDigits: 1) } % des Preises
c-bundle-tax-text = Die Termine haben verschiedene Sätze: { $rates }. Ein Paket hat einen Satz für seinen ganzen Preis.
c-bundle-sale-text = Wenn Stammgäste ihre Plätze der letzten Saison behalten, öffne den Verkauf zu einer späteren Zeit. Bis dahin können sie mit einem Link verlängern.
c-bundle-until = Freie Plätze gehen zurück
c-bundle-until-text = Dann endet der Verkauf des Pakets endgültig. Lass dem ersten Termin Zeit, sie zu verkaufen: Er beginnt am { $date }.
c-bundle-final = Danach stehen die Termine und ihre Anteile fest, und du kannst keine Plätze hinzufügen.
c-bundle-invalid-dates = Wähle 2 bis { $most } Termine.
c-bundle-invalid-places = Wähle Sitzplätze oder gib eine Zahl von Stehplätzen ein.

## Settings

c-bundle-draft = Das ist ein Paket aus { $count } Terminen, mit deren Ort und Saalplan. Es leiht seine Plätze, sobald du es veröffentlichst.
c-bundle-sale-ends = Endet, wenn freie Plätze zurückgehen.
c-bundle-ends-text = Wenn leer, sobald freie Plätze zurückgehen.
c-bundle-keeps = Ein pausiertes oder geschlossenes Paket behält seine Plätze. Um sie früher freizugeben, wähle in der Übersicht „Plätze zurückgeben“.
c-bundle-stopped = Der Verkauf des Pakets ist endgültig beendet, auch an der Kasse.
c-bundle-sell-dates = Verkaufe Einzeltickets an der Kasse des jeweiligen Termins.
c-bundle-call-off = Das sagt das ganze Paket ab, aber keinen seiner Termine. Um einen Termin zu verschieben oder abzusagen, öffne ihn.
c-bundle-stops = Der Verkauf von „{ $name }“ endet am { $date }.
c-bundle-move-until = Diese Zeit verschieben
c-resize-bundle-text = Insgesamt, mit den verkauften. Plätze, die du wegnimmst, gehen endgültig an alle Termine zurück.

## Loans

c-loans-of-bundle = Plätze je Termin
c-loans-of-date = An Pakete verliehen
c-loans-of-date-text = Die Tickets eines Pakets zählen hier als verkauft, ihr Geld steht beim Paket.
c-bundle-phase-borrowing = Die Termine stellen die Plätze bereit. Kaufen geht erst, wenn alle so weit sind.
c-bundle-phase-selling = Freie Plätze gehen am { $date } an die Termine zurück.
c-bundle-phase-stopped = Der Verkauf ist beendet. Freie Plätze gehen zurück, sobald die letzten Käufe bezahlt oder abgebrochen sind.
c-bundle-phase-returning = Der Verkauf ist beendet. Freie Plätze gehen gerade an die Termine zurück.
c-bundle-phase-returned = Der Verkauf ist beendet. Die Termine haben ihre freien Plätze zurück.
c-bundle-short = Das Paket hat { $capacity } der { $requested } gewählten Plätze. Die übrigen waren nicht an jedem Termin frei oder wurden zurückgegeben.
c-loan-lent = Verliehen
c-loan-issued = Tickets
c-loan-unsold = Unverkauft
c-loan-open = Bereitgestellt
c-loan-short = Hatte nur { $count } frei
c-loan-waiting = Noch keine Antwort
c-loan-pending = Bestellungen unterwegs: { $count }
c-loan-returned = Zurückgegeben
c-loan-cancelled = Abgesagt: Der Anteil wird erstattet
c-error-wrong_state-bundle_not_ready = Das Paket leiht noch seine Plätze. Seine Übersicht zeigt, auf welchen Termin es wartet.

## Giving places back

c-lent-until = { $count ->
    [one] 1 freier Platz ist
   *[other] { $count } freie Plätze sind
} bis { $date } an „{ $name }“ verliehen.
c-lent-returning = { $count ->
    [one] 1 freier Platz kommt
   *[other] { $count } freie Plätze kommen
} von „{ $name }“ zurück, sobald dort die letzten Käufe bezahlt oder abgebrochen sind.
c-give-back = Plätze zurückgeben
c-give-back-ask = Um sie hier zu verkaufen, bitte die Koordination, sie zurückzugeben.
c-give-back-text = Wähle freie Plätze von „{ $name }“. Sie gehen an allen seinen Terminen als Einzeltickets in den Verkauf.
c-give-back-all = Alle freien Plätze auswählen
c-give-back-free = Im Paket frei: { $count }
c-give-back-final = Das ist endgültig: Das Paket kann diese Plätze nie wieder verkaufen.
c-give-back-count = { $count ->
    [0] Zurückgeben
    [one] 1 Platz zurückgeben
   *[other] { $count } Plätze zurückgeben
}
c-give-back-choose = Wähle mindestens einen Platz.
c-give-back-most = Gib höchstens { $count } ein.
c-give-back-none = Das Paket hat keine freien Plätze. Gib zuerst die frei, die dort reserviert, gesperrt oder zurückgelegt sind.

## Terms that differ

c-differences-of-bundle = Die Bedingungen des Pakets weichen von denen dieser Termine ab:
c-differences-of-date = Die Bedingungen dieses Termins weichen von denen dieser Pakete ab:
c-differs-tax_ppm = Steuersatz
c-differs-min_age = Mindestalter
c-differs-questions = Pflichtfragen
c-differs-transfer = Verbot der Weitergabe
c-differs-per_user_limit = Limit pro Person
c-differs-queue = Warteschlange

## Refunds of dates

c-return-dates = { $count ->
    [0] Termine erstatten
    [one] Termine von 1 Ticket erstatten
   *[other] Termine von { $count } Tickets erstatten
}
c-return-date = { $count ->
    [0] Diesen Termin erstatten
    [one] Diesen Termin für 1 Ticket erstatten
   *[other] Diesen Termin für { $count } Tickets erstatten
}
c-return-dates-text = { $count ->
    [one] Das Ticket gilt
   *[other] Die { $count } Tickets gelten
} an den angehakten Terminen nicht mehr. Das ist endgültig.
c-return-date-text = { $count ->
    [one] Das Ticket gilt
   *[other] Die { $count } Tickets gelten
} an diesem Termin nicht mehr. Die anderen Termine bleiben gültig. Das ist endgültig.
c-return-played = Hat stattgefunden
c-return-done = Schon erstattet
c-return-choose = Hake mindestens einen Termin an, der noch nicht erstattet ist.
c-return-worth = Wert: { $amount }. Du kannst weniger erstatten, auch 0.
c-return-most = Gib höchstens { $amount } ein.
c-return-online = { $amount } gehen auf dem Zahlungsweg zurück.
c-return-by-hand = Das wurde an der Kasse verkauft, daher musst du { $amount } selbst zurückgeben.
c-return-for-nothing = Ohne Erstattung zurücknehmen
c-returned-for-nothing = Ohne Erstattung zurückgenommen
c-in-bundle-order = Erstattungen in der Bestellung des Pakets
c-owed-in-bundle = Es stehen noch { $amount } aus. Öffne die Bestellung des Pakets, um sie auszuzahlen.
c-refund-at-box-office = Erstattung an der Kasse
c-bundle-debts = Dein Team schuldet { $amount } für den Anteil dieses Termins an „{ $name }“, in { $count ->
    [one] 1 Bestellung
   *[other] { $count } Bestellungen
}. Öffne eine Bestellung, um die Auszahlung einzutragen.
c-sell-cancelled = { $count ->
    [one] Ein Termin ist abgesagt: { $dates }. Seinen Anteil
   *[other] { $count } Termine sind abgesagt: { $dates }. Ihre Anteile
} zahlst du direkt nach dem Verkauf zurück.
c-payout = Zahle jetzt { $amount } für das Abgesagte zurück.
c-payout-done = { $amount } zurückgezahlt.
c-reason-date-cancelled = Termin abgesagt
c-reason-bundle-cancelled = Paket abgesagt
c-returned-tickets = Erstattet: { $count } von { $all }
c-error-wrong_state-nothing_to_return = Diese Termine sind schon erstattet. Prüfe die Bestellung.

## Moving a subscriber

c-move-seats = Plätze wechseln
c-move-subscriber = Ein Ticket aus einem Paket wechselt nur für diesen Termin und nur innerhalb seiner Preisstufe.
c-old-seats-block = { $count ->
    [one] Alten Platz sperren
   *[other] Alte Plätze sperren
}
c-old-seats-block-text = { $count ->
    [one] Sonst geht er in den Verkauf, sobald ihn das Paket nicht mehr braucht.
   *[other] Sonst gehen sie in den Verkauf, sobald das Paket sie nicht mehr braucht.
}
c-error-wrong_state-from_bundle = Solange das Paket verkauft wird, können seine Tickets nur von Sitzplatz zu Sitzplatz wechseln.
