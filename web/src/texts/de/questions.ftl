### An event's questions: at the checkout, and when answers are corrected.

answers-of-order = Für die ganze Bestellung
answer-optional = (optional)
answer-choose = Bitte wählen …
answer-missing = Beantworte diese Frage.
answer-missing-name = Gib den Namen der Person ein, die dieses Ticket nutzt.
answer-missing-choice = Wähle eine Antwort.
answer-missing-checkbox = Setze hier ein Häkchen, um fortzufahren.
answer-invalid = Schreibe eine Zeile einfachen Text mit höchstens 200 Zeichen.
answer-invalid-name = Gib einen Namen mit mindestens einem Buchstaben ein.
answer-invalid-choice = Das wird nicht mehr angeboten. Wähle eine andere Antwort.
answer-frozen = Diesen Namen kann nur der Veranstalter ändern.
answers-too-long = Zusammen sind diese Antworten zu lang. Kürze einige davon.
answers-asked = Der Veranstalter von { $event } hat Fragen an dich. Dein Ticket gilt in jedem Fall.
answers-give = Fragen beantworten
answers-edit-names = Namen bearbeiten
answers-edit-answers = Antworten bearbeiten
answers-edit-both = Namen und Antworten bearbeiten
answers-codes-stay = Die Codes bleiben gültig. Lade oder drucke ein Ticket neu, damit der neue Name darauf steht.
answers-closed = Das lässt sich hier nicht mehr ändern. Wende dich an den Veranstalter.
answers-save = Speichern
answers-saved = Gespeichert.
