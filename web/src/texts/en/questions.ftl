### An event's questions: at the checkout, and when answers are corrected.

answers-of-order = For the whole order
answer-optional = (optional)
answer-choose = Choose…
answer-missing = Answer this question.
answer-missing-name = Enter the name of the person who will use this ticket.
answer-missing-choice = Choose an answer.
answer-missing-checkbox = Tick this box to continue.
answer-invalid = Use one line of plain text, with at most 200 characters.
answer-invalid-name = Enter a name with at least one letter.
answer-invalid-choice = This is no longer offered. Choose another answer.
answer-frozen = Only the organiser can change this name.
answers-too-long = Together, these answers are too long. Shorten some of them.
answers-asked = The organiser of { $event } has questions for you. Your ticket is valid either way.
answers-give = Answer the questions
answers-edit-names = Edit names
answers-edit-answers = Edit answers
answers-edit-both = Edit names and answers
answers-codes-stay = The codes stay valid. Download or print a ticket again to get its new name.
answers-closed = This can no longer be changed here. Ask the organiser.
answers-save = Save
answers-saved = Saved.
