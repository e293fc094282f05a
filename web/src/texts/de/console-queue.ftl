## Creating a queue

creation = Warteschlange anlegen
creation-text = Wenn weit mehr Menschen Tickets wollen, als es Plätze gibt, hilft eine Warteschlange. Das Los bestimmt die Reihenfolge, und es kommen so viele hinein, wie Plätze verkauft werden.
creation-warning = Danach kann nur reservieren, wer an der Reihe war. Du kannst das Tempo der Warteschlange ändern, alle hineinlassen oder sie entfernen.
creation-submit = Warteschlange anlegen
terms-closes_at = Ende der frühen Anmeldung
terms-closes_at-text = In der Ortszeit, einige Minuten vor dem Verkaufsstart. Wer bis dahin kommt, hat dieselbe Chance. Wer später kommt, steht dahinter.
terms-active_max = Personen, die gleichzeitig Tickets wählen dürfen
terms-active_max-text = Die anderen warten, bis jemand bezahlt hat oder gegangen ist. War 30 Sekunden lang niemand an der Reihe, zählt nicht mehr mit, wer schon länger wählt. Für ein Stadion sind 5.000 üblich.
terms-rate_max = Personen, die pro Sekunde hineindürfen
terms-rate_max-text = Dein Zahlungsanbieter muss das bewältigen können.
proofs = Wie man sich ausweist
choice-account = Ein Konto mit bestätigter E-Mail-Adresse
choice-account-text = Ein zweiter Platz kostet eine weitere Adresse und ein weiteres Konto.
choice-mail = Ein Code, den wir per E-Mail schicken
choice-mail-text = Ein zweiter Platz kostet eine weitere Adresse.
choice-work = Eine Berechnung auf dem Gerät
choice-work-text = Ein zweiter Platz kostet ein Handy wenige Sekunden und einen schnellen Rechner weniger als eine.
choice-partner = Die Einladung eines Partners, etwa eines Fanclubs
choice-partner-text = Ein zweiter Platz kostet, was der Partner verlangt.
choice-beacon = Mit einer öffentlichen Zufallszahl losen
choice-beacon-text = Sonst muss man dir glauben, dass du nicht Namen ergänzt hast, bis dir das Ergebnis passte. Die Auslosung findet eine Minute später statt.

## Watching it

stage-joining = Die Anmeldung läuft
stage-joining-text = Wer vor { $end } kommt, nimmt an der Auslosung teil. Vorher kommt niemand hinein.
stage-drawing = Gleich wird gelost
stage-drawing-text = Das dauert einige Sekunden. Vorher kommt niemand hinein.
stage-beacon = Gleich wird gelost
stage-beacon-text = Dafür braucht es eine öffentliche Zufallszahl ({ $beacon }), die etwa eine Minute nach dem Ende der frühen Anmeldung erscheint. Vorher kommt niemand hinein.
stage-late = Die Auslosung wartet
stage-late-text = Die öffentliche Zufallszahl ({ $beacon }) verspätet sich. Vor der Auslosung kommt niemand hinein.
stage-ready = Die Reihenfolge steht fest
stage-ready-text = Der Einlass beginnt mit dem Verkauf.
stage-open = Der Einlass läuft
stage-open-text = Es kommen so viele hinein, wie Plätze verkauft werden.
stage-paused = Die Warteschlange ist angehalten
stage-paused-text = Niemand kommt hinein. Wer drin ist, kann reservieren und bezahlen. Niemand verliert seinen Platz.
stage-drained = Alle können hinein
stage-drained-text = Niemand muss mehr warten.
stage-removed = Die Warteschlange wurde entfernt
stage-removed-text = Alle kaufen, ohne zu warten. Eine neue Warteschlange ist nicht möglich, weil sich schon jemand angestellt hatte.
open-waiting-page = Warteseite öffnen
number-joined = Angemeldet
number-entered = Eingelassen
number-rate = Aufrufe pro Minute
number-free = Freie Plätze
number-holding = Personen mit Reservierung
number-voided = Annullierte Warteplätze
limit-rate_max = Der Einlass läuft im eingestellten Tempo.
limit-rate_max-text = Soll es schneller gehen, erhöhe unter „Tempo“ die „Personen, die pro Sekunde hineindürfen“.
limit-active_max = So viele Personen, wie du erlaubst, wählen Tickets oder sind auf dem Weg dazu.
limit-active_max-text = Soll es schneller gehen, erhöhe unter „Tempo“ die „Personen, die gleichzeitig Tickets wählen dürfen“.
limit-free_seats = Für weitere Personen sind keine Plätze frei.
limit-free_seats-text = Es geht weiter, wenn Reservierungen enden oder du weitere Plätze freigibst.
limit-pause = Der Verkauf ist pausiert.
limit-pause-text = Niemand kommt hinein, bis du ihn fortsetzt.
limit-overload = Die Server sind überlastet, deshalb kommen weniger Personen hinein.
limit-overload-text = Das Tempo erholt sich von selbst. Es zu erhöhen, hilft nicht. Hält das an, sag dem Betrieb Bescheid.
limit-payment_provider = Der Zahlungsanbieter kommt nicht nach, deshalb kommen weniger Personen hinein.
limit-payment_provider-text = Das Tempo erholt sich von selbst. Es zu erhöhen, hilft nicht. Hält das an, bitte den Betrieb, Status und Anfragelimit des Anbieters zu prüfen.
keys = Für die Ankündigung und für Partner
keys-commitment = Veröffentliche das vor der Anmeldung. Es beweist später, dass niemand das Geheimnis der Auslosung geändert hat.
keys-partner = Geheimer Schlüssel, mit dem der Partner Einladungen signiert

## Controlling it

command-done = Erledigt.
later = Auslosung verschieben
later-text = Wenn die Anmeldung gestört war, gib den Leuten mehr Zeit. Die Auslosung lässt sich nur nach hinten verschieben, und nur, solange die frühe Anmeldung läuft. Nach einem Ausfall in der letzten Minute verschiebt sie sich von selbst.
later-end = Neues Ende der frühen Anmeldung
later-end-text = In der Ortszeit. Vor der Auslosung kommt niemand hinein, auch wenn der Verkauf schon läuft.
later-submit = Auslosung verschieben
later-invalid = Wähle eine Zeit nach { $end }.
later-done = Die frühe Anmeldung endet jetzt am { $end }.
command-beacon = Zufallszahl eingeben
beacon-known = Die Knoten konnten sie noch nicht abrufen. Sie steht im Feld „signature“ von
beacon-round = Runde { $round }
command-pause = Warteschlange anhalten
command-pause-text = Niemand kommt hinein, bis du sie fortsetzt. Wer drin ist, kann den Kauf abschließen.
command-resume = Warteschlange fortsetzen
command-resume-text = Der Einlass geht weiter.
command-bypass = Eine Person ohne Warten hineinlassen
command-bypass-text = Für Menschen, die nicht warten oder sich nicht beeilen können. Sie bekommen einen Code per E-Mail und dreimal so viel Zeit für die Auswahl.
command-drain = Alle hineinlassen
command-drain-text = Für den Fall, dass die Plätze für alle reichen.
choice-sure = Ich weiß, dass das endgültig ist
choice-sure-text = Die Reihenfolge spielt dann keine Rolle mehr.
command-remove = Warteschlange entfernen
command-remove-empty = Niemand hat sich angestellt. Danach kaufen alle, ohne zu warten, und du kannst eine neue Warteschlange anlegen.
command-remove-drained = Danach kaufen alle, ohne zu warten. Wer ansteht, kommt zur Seite der Veranstaltung. Eine neue Warteschlange ist nicht möglich.
command-remove-waiting = Es hat sich schon jemand angestellt. Lass zuerst alle hinein, um die Warteschlange zu entfernen.
input-signature = Signatur
input-reason = Grund, für das Protokoll
input-email = E-Mail-Adresse der Person

## The people inside

inside = Wer drin ist
inside-text = Personen, die gerade Tickets wählen oder reserviert haben, die vollsten Netze zuerst. Viele ähnliche E-Mail-Adressen in einem Netz können auf Bots hindeuten.
inside-nobody = Niemand wählt gerade Plätze oder hat welche reserviert.
inside-first = Die Liste zeigt nur die ersten { $count } Personen.
inside-network = Netz { $network }
inside-others = Aus anderen Netzen
inside-summary = { $count ->
    [one] 1 Person
   *[other] { $count } Personen
}, { $held ->
    [one] 1 Platz
   *[other] { $held } Plätze
} reserviert
inside-held = { $count ->
    [0] kein Platz
    [one] 1 Platz
   *[other] { $count } Plätze
}
inside-selected = { $count ->
    [0] Wähle zuerst Personen oder ein Netz aus.
    [one] 1 Person ausgewählt
   *[other] { $count } Personen ausgewählt
}
void-ask = Ihre Warteplätze annullieren
void-title = { $count ->
    [one] Warteplatz von 1 Person
   *[other] Warteplätze von { $count } Personen
} annullieren?
void-text = Ihre Zeit zum Auswählen endet, und unbezahlte Reservierungen werden aufgehoben. Tickets bleiben gültig, und begonnene Zahlungen laufen weiter. Sie können sich wieder hinten anstellen.
void-record = Das ist endgültig. Das öffentliche Protokoll der Warteschlange zeigt, welche Warteplätze annulliert wurden, aber keine Namen und nicht deinen Grund.
void-carrier = Ein volles Netz kann ein Mobilfunkanbieter, eine Hochschule oder ein Büro mit vielen ehrlichen Fans sein. Sieh dir zuerst die E-Mail-Adressen an.
void-submit = Warteplätze annullieren
void-done = { $count ->
    [one] Der Warteplatz von 1 Person ist
   *[other] Die Warteplätze von { $count } Personen sind
} annulliert.
