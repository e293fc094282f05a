## Dates

c-all-dates = Alle Termine
c-more-dates = { $count ->
    [one] 1 weiterer Termin
   *[other] { $count } weitere Termine
}
c-performance = Vorstellung
c-add-week = Letzte Woche wiederholen
c-as-series = Sie gehören zur selben Serie
c-as-series-text = Der Shop zeigt eine Serie einmal, mit allen Terminen. Schalte das aus, um mit einer Kopie eine andere Produktion zu beginnen.
c-publish-original = Dieser Entwurf wird mit ihnen veröffentlicht.
c-date-exists = Diesen Termin gibt es schon. Er wird nicht noch einmal angelegt.
c-date-twice = Dieser Termin steht zweimal in der Liste. Ändere oder entferne ihn.
c-name-dates = Jedem Termin einen eigenen Namen geben
c-name-dates-text = Zum Beispiel mit dem Gegner eines Spiels.
c-duplicate-failed = Die markierten Termine sind fehlgeschlagen, alle anderen sind angelegt. Du kannst die Liste noch einmal senden: Kein Termin entsteht doppelt.
c-publish-drafts = { $count ->
    [one] 1 weiteren Entwurf
   *[other] { $count } weitere Entwürfe
} veröffentlichen
c-dates-failed = Bei diesen Terminen ist das fehlgeschlagen. Du kannst es gefahrlos wiederholen.

## Changing later dates

c-later-dates = Spätere Termine
c-later-offer = Auf spätere Termine anwenden
c-later-text = Dieser Termin ist gespeichert. Soll die Änderung auch für die Termine ab { $date } gelten? Jeder behält seinen Beginn, seinen Saalplan und alles, was du für ihn anders eingestellt hast. Abgesagte Termine werden ausgelassen.
c-later-mailed = Wer ein Ticket hat oder auf der Warteliste steht, bekommt dazu eine E-Mail. Reservierungen und Bestellungen ohne Adresse bekommen keine. Für diese Termine verkauft: { $tickets ->
    [one] 1 Ticket
   *[other] { $tickets } Tickets
}.
c-later-pause = Wo ein Preis steigt, kann der Verkauf kurz pausieren. Verkaufte Tickets behalten ihren Preis.
c-later-paused = Der Verkauf pausiert vielleicht noch. Versuche es noch einmal, um ihn fortzusetzen.
c-later-reason = Neuer Preis für die Serie
c-later-apply = { $count ->
    [one] 1 späteren Termin
   *[other] { $count } spätere Termine
} ändern
c-later-decline = Nur dieser Termin
c-later-done = Geänderte Termine: { $done } von { $count }.
c-later-own = Diese Termine hatten für etwas, das du geändert hast, einen eigenen Wert und behalten ihn:
c-later-replace = Diese auch ändern
c-later-close = Fertig

## Orders

c-ordered = Bestellt
c-other-dates = Andere Termine
c-no-match-here = Für diesen Termin passt keine Bestellung.
c-searching = Suche läuft …
c-more-matches = Es passen mehr Bestellungen als hier stehen. Gib mehr vom Namen oder der Adresse ein.
c-search-failed = Diese Termine konnten nicht durchsucht werden.

## Takings

c-nav-takings = Einnahmen
c-all-events = Alle Veranstaltungen
c-series-from = { $name }, alle Termine ab { $date }
c-month = Monat
c-export-month = Monat als Tabelle
c-journal = Journal
c-export-journal = Journal als Tabelle
c-tickets = Verkaufte Tickets
c-charged_back = Rückbuchungen
c-payment-all = Alle Zahlungen
c-takings-text = Verkäufe und Erstattungen zählen am Tag der Zahlung, nicht an dem der Vorstellung. Zurückgenommene Tickets sind abgezogen. Online ist, was über deinen Zahlungsanbieter lief, vor dessen Kosten und abzüglich deiner Auszahlungen von Hand. Das Journal führt diese einzeln auf.
c-takings-bundles = Ein Paket mit einem Termin dieser Serie zählt ganz, auch wenn es Termine anderer Serien enthält.
c-takings-loading = Wird zusammengerechnet …
c-no-takings = In diesem Monat wurde nichts verkauft oder erstattet.

## Times

c-overlap-title = Der Saal ist belegt
c-overlap = Das überschneidet sich mit „{ $name }“ am { $date }.
c-overlap-text = Beide Veranstaltungen würden dieselben Plätze verkaufen. Ohne Ende zählt eine Veranstaltung drei Stunden.
c-go-back = Zurück
c-overlap-yes = Trotzdem beide verkaufen
c-entries-title = Es wurden schon Gäste eingelassen
c-entries = Für diesen Termin wurden schon Tickets gescannt.
c-entries-text = Prüfe, ob es der richtige Termin ist. Sollen benutzte Tickets wieder gelten, werden alle Einlässe zurückgenommen. Sie kommen auch nicht wieder, wenn du den Beginn zurückverlegst.
c-entries-keep = Benutzte Tickets bleiben entwertet
c-entries-undo = Benutzte Tickets gelten wieder
c-import-overlaps = Auch Veranstaltungen veröffentlichen, die eine andere überschneiden oder ersetzen können
c-choose-series = Serie wählen
c-choose-series-text = Der Shop zeigt eine Serie als eine Produktion. Ihre Termine teilen die Eingänge, und Käufer können Tickets zwischen ihnen tauschen.
c-no-series = Keine Serie
c-import-new = Neu: { $count }
c-import-gone = Früher importiert, aber nicht in dieser Datei: { $count }
c-import-gone-text = Wurde ihr Tag korrigiert, oder fallen sie aus? Sie bleiben, wie sie sind, solange du sie hier nicht änderst.
c-import-move = Auf einen neuen Termin verlegen
c-end-missing = { $venue } hat zwei Termine an einem Tag
c-end-missing-text = Wann endet der erste? Ohne Ende bleiben sein Einlass und seine Kasse während des zweiten offen. Wer ein Ticket hat, bekommt eine E-Mail mit dem Ende.
c-end-of = Ende des Termins um { $time }
c-end-alike = Diese Dauer für { $count ->
    [one] 1 weiteren solchen Termin
   *[other] { $count } weitere solche Termine
} der Reihe übernehmen
c-end-save = Ende speichern
c-shifted = Die Regeln der Zeitzone haben sich geändert. Eingegeben war { $planned }, angezeigt wird jetzt { $shown }.
c-shifted-restore = Um { $time } beginnen und E-Mails senden
c-shifted-keep = { $time } behalten, ohne E-Mails
