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
c-bundle-prices-text = Für alle Termine zusammen. Der Vorschlag liegt { $percent } % unter den Einzeltickets.
c-bundle-prices-later = Die Preise erscheinen, sobald du Plätze gewählt hast.
c-bundle-single = Als Einzeltickets: { $amount }
c-bundle-sale-text = Wenn Stammgäste ihre Plätze der letzten Saison behalten, öffne den Verkauf später und reserviere sie zuerst an der Kasse.
c-bundle-until = Freie Plätze gehen zurück
c-bundle-until-text = Dann endet der Verkauf des Pakets endgültig. Wenn leer, zum ersten Beginn: { $date }.
c-bundle-final = Termine und Plätze lassen sich danach nicht mehr ändern.
c-bundle-invalid-dates = Wähle 2 bis { $most } Termine.
c-bundle-invalid-places = Wähle Sitzplätze oder gib eine Zahl von Stehplätzen ein.

## Settings

c-bundle-draft = Das ist ein Paket aus { $count } Terminen, mit deren Ort und Saalplan. Es leiht seine Plätze, sobald du es veröffentlichst.
c-bundle-sale-ends = Endet, wenn freie Plätze zurückgehen.
c-bundle-ends-text = Wenn leer, sobald freie Plätze zurückgehen.
c-bundle-keeps = Ein pausiertes oder geschlossenes Paket behält seine Plätze. Um sie früher freizugeben, ändere unten bei „Verkauf“ die Zeit „Freie Plätze gehen zurück“.
c-bundle-stopped = Der Verkauf des Pakets ist endgültig beendet, auch an der Kasse.
c-bundle-call-off = Das sagt das ganze Paket ab, aber keinen seiner Termine. Um einen Termin zu verschieben oder abzusagen, öffne ihn.

## Loans

c-loans-of-bundle = Plätze je Termin
c-loans-of-date = An Pakete verliehen
c-loans-of-date-text = Unverkaufte Plätze gelten hier als gesperrt, bis der Verkauf des Pakets endet. Seine Tickets zählen als verkauft, ihr Geld steht beim Paket.
c-bundle-phase-borrowing = Die Termine stellen die Plätze bereit. Kaufen geht erst, wenn alle so weit sind.
c-bundle-phase-selling = Freie Plätze gehen am { $date } an die Termine zurück.
c-bundle-phase-stopped = Der Verkauf ist beendet. Freie Plätze gehen zurück, sobald die letzten Käufe bezahlt oder abgebrochen sind.
c-bundle-phase-returning = Der Verkauf ist beendet. Freie Plätze gehen gerade an die Termine zurück.
c-bundle-phase-returned = Der Verkauf ist beendet. Die Termine haben ihre freien Plätze zurück.
c-bundle-undated = Alle Termine sind verschoben. Freie Plätze gehen zu Beginn des ersten neuen Termins zurück.
c-bundle-short = Das Paket hat { $capacity } der { $requested } gewählten Plätze bekommen. Die übrigen waren nicht an jedem Termin frei.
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
