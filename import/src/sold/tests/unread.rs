//! Columns that no field has.

use super::*;

/// The first choice for a further column in a file of three orders; `None` if nothing is asked.
fn suspicion(plan: &Plan, known: [&str; 2], heading: &str, cells: [&str; 3]) -> Option<String> {
    let [headings, same] = known;
    let rows = (0..3).map(|at| format!("\nN{at};{};{same};{}", 10 + at / 2, cells[at]));
    let text = format!("order;price;{headings};{heading}{}", String::from_iter(rows));
    let found = import(text.as_bytes(), plan, Choices::default()).unwrap();
    let question = found.questions.iter().find(|one| one.topic == Topic::Headings)?;
    Some(question.choices[0].value.clone())
}

#[test]
fn a_column_is_named_if_it_may_change_who_gets_in() {
    let plain = ["language", "en"];
    let with_status = ["status", "paid"];
    for (known, heading, cells, expected) in [
        (plain, "Tila", ["Voimassa", "Peruttu", "Voimassa"], "status"),
        (plain, "Peruttu", ["", "x", ""], "status"),
        (plain, "Flag", ["0", "1", "0"], "status"),
        (plain, "Peruttu", ["", "2031-01-02", ""], "status"),
        (plain, "Result", ["Refunded"; 3], "status"),
        (plain, "Paid", ["No"; 3], "status"),
        (with_status, "Outcome", ["ok", "void", "ok"], "status"),
        (with_status, "Refunded amount", ["0.00", "10.00", "0.00"], "status"),
        (with_status, "Checked-in", ["No", "Yes", "No"], "status"),
        (with_status, "Statut du billet", ["Valide", "Annulé", "Valide"], "status"),
        (with_status, "Stand", ["Geldig", "Geannuleerd", "Geldig"], "status"),
        (["status", "Maksettu"], "Tila", ["Voimassa", "Peruttu", "Voimassa"], "status"),
        (with_status, "Voorstelling", ["Kwartetten", "Peer Gynt", "Kwartetten"], "event"),
        (with_status, "Tuote", ["Lippu", "Lippu", "Paita"], "product"),
        (with_status, "Kpl", ["1", "4", "1"], "quantity"),
        (with_status, "Kpl", ["2"; 3], "quantity"),
        (with_status, "Qty.ordered", ["1.0", "45.0", "1.0"], "quantity"),
        (with_status, "Katsomo", ["Circle"; 3], "section"),
        (with_status, "Rivi", ["B"; 3], "row"),
        (with_status, "Paikka", ["B-11", "B-12", "A-1"], "seat"),
        (with_status, "Tunnus", ["k3f9x2", "p0q8a7", "zzyyxq"], "code"),
    ] {
        let found = suspicion(&hall(&["Floor"]), known, heading, cells);
        assert_eq!(found.as_deref(), Some(expected), "{heading}: {cells:?}");
    }
}

#[test]
fn other_columns_ask_nothing() {
    for (heading, cells) in [
        ("Checked-in", ["No"; 3]),
        ("Refunded amount", ["0.00"; 3]),
        ("Total paid", ["12.00", "0.00", "13.50"]),
        ("Payment method", ["card", "cash", "card"]),
        ("Phone", ["+49 30 1234", "", "+4930777777"]),
        ("Attendee email", ["a@b.org", "c@d.org", ""]),
        ("Age", ["34", "51", "29"]),
        ("Tickets", ["1"; 3]),
        ("Venue", ["Town hall"; 3]),
        ("Remarks", ["checked"; 3]),
        ("Note", [""; 3]),
    ] {
        let found = suspicion(&club(), ["status", "paid"], heading, cells);
        assert_eq!(found, None, "{heading}");
    }
}

#[test]
fn a_file_with_none_of_our_headings_is_explained_by_answers_alone() {
    let text = "Commande;Courriel;Billet;Rang;Place;État;Montant\n\
        C-301;lea@example.org;77120045;B;11;Valide;12,50\n\
        C-302;luc@example.org;77120046;B;12;Annulé;12,50";
    let meanings = ["order", "email", "code", "row", "seat", "status", "price"];
    let headings = text.lines().next().unwrap().split(';');
    let mut said =
        Vec::from_iter(headings.zip(meanings).map(|(key, to)| (Topic::Headings, key, to)));
    let plan = hall(&["Floor"]);
    let first = import(text.as_bytes(), &plan, Choices::default()).unwrap();
    for (question, (_, key, meaning)) in first.questions.iter().zip(&said) {
        let is_offered = question.choices.iter().any(|choice| choice.value == *meaning);
        assert!(question.key == *key && is_offered, "{question:?}");
    }
    assert_eq!(first.questions.len(), 6);

    said.extend([(Topic::Statuses, "Valide", "paid"), (Topic::Statuses, "annulé", "cancelled")]);
    let found = import(text.as_bytes(), &plan, answers(&said)).unwrap();
    assert_eq!((found.labels(&plan), found.prices()), (vec!["Stalls-B-11".into()], vec![1_250]));
    assert_eq!(found.tickets()[0].codes, [CodeHash::of("77120045")]);
}

#[test]
fn an_ignored_column_changes_nothing() {
    let text = "order,price,Newsletter\nA,1,yes\nB,1,no";
    assert_eq!(answered(text, &[(Topic::Headings, "Newsletter", "ignore")]).admitted(), "AB");
}
