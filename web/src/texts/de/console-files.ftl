### The files that staff bring and download.

## The import of events

c-import-series = Serie
c-half-of-day = Ein Beginn wie 7:30 bedeutet
c-half-am = 7:30 Uhr morgens, wie geschrieben
c-half-pm = 19:30 Uhr, in allen oben genannten Zeilen

## The place of a message

c-file-line = Zeile { $line }
c-file-cell = Zeile { $line }, Spalte { $heading }
c-file-key = Kennung

## A file is refused

c-file-too_large = Die Datei ist zu groß. Teile sie auf.
c-file-workbook = Diese Datei ist eine Arbeitsmappe. Speichere sie als CSV, und wähle dann diese Datei.
c-file-not_text = Diese Datei enthält keinen Text. Speichere sie als CSV in UTF-8.
c-file-no_header = In der Datei fehlt eine Zeile mit den Spaltennamen, wie im Beispiel.
c-file-open_quote = Ein Anführungszeichen wird nie geschlossen.
c-file-too_many_rows = Die Datei hat mehr als { $other } Zeilen. Teile sie auf.
c-file-too_many_cells = Die Zeile hat mehr als { $other } Zellen.
c-file-repeated_column = Zwei Spalten heißen „{ $value }“. Entferne eine.
c-file-missing_columns = In der Datei fehlen diese Spalten: { $other }. Ergänze sie, oder fülle das Formular unten aus.

## A line is left out

c-file-extra_cells = Die Zeile hat mehr Zellen, als es Spalten gibt. Setze Zellen, die das Trennzeichen enthalten, in Anführungszeichen.
c-file-repeated_event = Das ist dieselbe Veranstaltung wie in Zeile { $other }.
c-file-empty = Die Zelle ist leer.
c-file-not_date = „{ $value }“ ist kein Datum und keine Uhrzeit wie 01.05.2031 19:30.
c-file-ambiguous_date = In „{ $value }“ kann der Tag oder der Monat vorn stehen. Wähle unten, was so ein Datum bedeutet.
c-file-no_such_day = „{ $value }“ ist kein Tag im Kalender.
c-file-wrong_weekday = In „{ $value }“ passt der Wochentag nicht zum Datum.
c-file-no_year = In „{ $value }“ fehlt das Jahr.
c-file-not_time = „{ $value }“ enthält keine Uhrzeit wie 19:30.
c-file-incomplete_start = „{ $value }“ reicht nicht. Der Beginn braucht ein Datum und eine Uhrzeit.
c-file-ambiguous_hour = „{ $value }“ kann morgens oder abends sein. Korrigiere es, oder wähle unten, was es bedeutet.
c-file-midnight = „{ $value }“ ist vielleicht ein Datum ohne Uhrzeit. Ergänze sie. Wenn Mitternacht stimmt, wähle unten „wie geschrieben“.
c-file-clock_change = „{ $value }“ fällt bei der Zeitumstellung aus, oder kommt zweimal vor. Ergänze den Abstand zu UTC, wie in 02:30:00+02:00.
c-file-too_early = „{ $value }“ liegt vor 1970.
c-file-end_before_start = „{ $value }“ liegt nicht nach dem Beginn.
c-file-contradiction = „{ $value }“ widerspricht einer anderen Spalte.
c-file-not_time_zone = „{ $value }“ ist keine Zeitzone wie Europe/Berlin.
c-file-not_country = „{ $value }“ ist kein bekanntes Land. Schreibe sein Kürzel, etwa DE.
c-file-not_capacity = „{ $value }“ ist keine Anzahl von Plätzen.
c-file-not_price = „{ $value }“ ist kein Preis wie 25,00.
c-file-ambiguous_price = „{ $value }“ kann zwei Preise bedeuten. Setze einen Punkt vor die Nachkommastellen.
c-file-not_currency = „{ $value }“ ist keine Währung wie EUR.
c-file-no_currency = Der Preis hat keine Währung. Wähle unten eine.
c-file-other_currency = „{ $value }“ ist nicht in der Währung dieser Zeile.
c-file-not_tax = „{ $value }“ ist kein Steuersatz wie 7 %.

## Warnings

c-file-other_encoding = Die Datei wurde im Zeichensatz { $other } gelesen. Wenn Namen falsch aussehen, speichere sie als CSV in UTF-8.
c-file-lost_characters = Einige Zeichen sind nicht lesbar. Prüfe die Namen, und speichere die Datei als CSV in UTF-8.
c-file-above_header = „{ $value }“ steht über den Spaltennamen, und wurde ausgelassen.
c-file-unknown_columns = Diese Spalten sind unbekannt, und wurden ausgelassen: { $other }.
c-file-ignored_column = Die Spalte „{ $value }“ wurde ausgelassen, weil „{ $other }“ gilt.
c-file-shared_time_zone = Mehrere Städte haben die Zeitzone { $other } bekommen. Prüfe, ob sie für alle stimmt.
c-file-name_cut = Der Name wurde auf { $other } Zeichen gekürzt.
c-file-description_cut = Die Beschreibung wurde auf { $other } Zeichen gekürzt.
c-file-performers_cut = Nur die ersten { $other } Mitwirkenden wurden übernommen.
c-file-overlap = „{ $value }“ bleibt ein Entwurf, weil es sich an der Spielstätte mit „{ $other }“ überschneiden kann. Prüfe beide.
c-file-edited = „{ $value }“ weicht von der Datei ab, und bleibt so, wie es bearbeitet wurde.

## An event that could be read is refused

c-entry-invalid = { $field }: Dieser Wert ist nicht verwendbar.
c-entry-too_long = { $field }: Der Text ist zu lang.
c-entry-out_of_range = { $field }: Der Wert ist zu hoch oder zu niedrig.
c-entry-out_of_range-ends_at = Das Ende muss nach dem Beginn liegen, höchstens ein Jahr.
c-entry-in_the_past = Der Beginn liegt in der Vergangenheit.
c-entry-duplicate = Eine andere Veranstaltung in der Datei hat dieselbe Kennung.
c-entry-not_payable-currency = Dein Zahlungsanbieter nimmt diese Währung nicht an.
c-entry-not_payable-price = Dein Zahlungsanbieter kann diesen Preis nicht abbuchen.
c-entry-no_summer_time = Diese Zeitzone kennt keine Sommerzeit. Nimm die der Stadt, etwa { $proposal }.
c-entry-missing-capacity = Die Spielstätte hat keinen Saalplan. Gib unten die Anzahl der Plätze an.
c-entry-differs-capacity = Der Saalplan der Spielstätte hat eine andere Anzahl von Plätzen. Leere die Zelle, um ihn zu verwenden.
c-entry-differs-time_zone = Die Zeitzone der Spielstätte wurde korrigiert. Korrigiere sie auch in der Datei.
c-entry-differs-key = Diese Veranstaltung gibt es schon, mit anderen Angaben: { $fields }. Bearbeite sie, oder lösche ihren Entwurf.
c-entry-venue_occupied = Für diese Zeit wurde gerade eine andere Veranstaltung veröffentlicht. Prüfe beide.
c-entry-refused = Diese Veranstaltung ließ sich nicht speichern. Importiere die Datei erneut.
c-invalid-no_summer_time = Diese Zeitzone kennt keine Sommerzeit. Wähle die der Stadt, etwa Europe/London.

## Lists of members

c-members-choose = Spalte wählen
c-members-no-column = Wähle die Spalte, die in jeder Liste dieselbe Person meint, etwa eine Mitgliedsnummer. Eine laufende Nummer tut das nicht.
c-members-save-workbook = Als Tabelle herunterladen

## Seating plans, and the names of exports

c-plan-for-venue = Beim Veröffentlichen zum Plan der Spielstätte machen
c-export-orders-name = Bestellungen
c-export-tickets-name = Tickets
