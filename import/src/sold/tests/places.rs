//! Seats, areas, and products that admit nobody.

use super::*;

/// The label of a row's place, or the reason why it has none.
fn place(plan: &Plan, header: &str, row: &str) -> Result<String, Reason> {
    let text = format!("order;price;{header}\nA;1;{row}");
    let found = import(text.as_bytes(), plan, Choices::default()).unwrap();
    let open = found.questions.iter().find(|question| question.is_open());
    found
        .labels(plan)
        .pop()
        .ok_or_else(|| open.map_or_else(|| found.skips()[0].1, |one| one.message.reason))
}

#[test]
fn a_seat_is_found_in_any_spelling_but_never_guessed() {
    let mut plan = hall(&[]);
    plan.sections.extend([
        section("Terrace 1", &["1", "2"], 1..=2),
        section("Terrace 2", &["1", "7"], 1..=2),
        section("Box", &["1"], 1..=2),
        section("Gallery", &["x", "X"], 1..=2),
    ]);
    for (row, expected) in [
        ("STALLS;Row a;Seat 01", Ok("Stalls-A-1")),
        ("circle;7. Reihe;Platz Nr. 4", Ok("Circle-7-4")),
        (";B;3", Ok("Stalls-B-3")),
        ("Ground floor;B;3", Ok("Stalls-B-3")),
        ("Terrace;7;1", Ok("Terrace 2-7-1")),
        ("Box;;2", Ok("Box-1-2")),
        ("Gallery;X;1", Ok("Gallery-X-1")),
        (";;Circle-A-2", Ok("Circle-A-2")),
        (";;\"Circle, Row A, Seat 2\"", Ok("Circle-A-2")),
        (";A;1", Err(Reason::AmbiguousSeat)),
        ("Terrace;1;1", Err(Reason::AmbiguousSeat)),
        ("gallery;X;1", Err(Reason::AmbiguousSeat)),
        ("Circle;B;3", Err(Reason::NotInPlan)),
        ("Stalls;A;1, 2", Err(Reason::NotInPlan)),
        (";;7, 1", Err(Reason::NotInPlan)),
        ("Stalls;A;", Err(Reason::NoSeat)),
    ] {
        let found = place(&plan, "section;row;seat", row);
        assert_eq!(found, expected.map(str::to_owned), "{row}");
    }
}

#[test]
fn an_unknown_section_gets_one_warning() {
    let found = orders("order,price,code,section,row,seat\nA,1,x,Zone,B,1\nB,1,y,Zone,B,2");
    assert_eq!(found.warns(), [(2, Reason::SectionAssumed)]);
}

#[test]
fn a_row_without_a_seat_goes_to_the_area_that_it_names() {
    let [none, one, two] = [hall(&[]), hall(&["Floor"]), hall(&["Floor", "Deck"])];
    for (plan, row, expected) in [
        (&two, "Ticket;;deck", Ok("Deck")),
        (&two, "Deck", Ok("Deck")),
        (&two, "Ticket;Floor", Ok("Floor")),
        (&two, "Ticket", Err(Reason::NoArea)),
        (&one, "T-shirt", Err(Reason::NoArea)),
        (&one, "", Ok("Floor")),
        (&one, "Ticket;;Stalls", Err(Reason::NoSeat)),
        (&one, "Floor;;;1", Err(Reason::AdmitsNobody)),
        (&one, "Ticket;;;;5f3a", Err(Reason::NotInPlan)),
        (&none, "Programme", Err(Reason::AdmitsNobody)),
        (&none, "", Err(Reason::NoSeat)),
    ] {
        let found = place(plan, "product;variation;section;add_on;Seat ID", row);
        assert_eq!(found, expected.map(str::to_owned), "{row}");
    }
    let text = "order,price,product,row,seat\nA,1,Ticket,B,1\nB,1,Ticket";
    let found = import(text.as_bytes(), &none, Choices::default()).unwrap();
    assert_eq!(found.skips(), [(3, Reason::NoSeat)]);
}

#[test]
fn staff_choose_the_area_of_a_product() {
    let plan = hall(&["Floor", "Deck"]);
    let text = "order,price,product,variation\n\
        A,1,Early bird,\nA,1,Early bird,Reduced\nA,1,Shirt,M\nB,1,Pass,Upstairs";
    let with = |products: &[(&str, &str)]| {
        let said =
            Vec::from_iter(products.iter().map(|&(name, area)| (Topic::Products, name, area)));
        import(text.as_bytes(), &plan, answers(&said))
    };
    let open = with(&[]).unwrap().questions;
    let names = Vec::from_iter(open.iter().map(|product| (product.key.as_str(), product.rows)));
    assert_eq!(names, [("Early bird", 2), ("Pass / Upstairs", 1), ("Shirt / M", 1)]);
    assert!(open.iter().all(Question::is_open));

    let chosen = [("Early bird", "Floor"), ("Shirt", ""), ("Pass / Upstairs", "deck")];
    let found = with(&chosen).unwrap();
    assert_eq!(found.labels(&plan), ["Floor", "Floor", "Deck"]);
    assert_eq!(found.tickets()[1].ticket_type, TypeNumber::at(0));
    assert!(found.orders[0].left_out.is_empty(), "an earlier ticket for the shirt is missing");
    let said = Vec::from_iter(found.questions.iter().map(|one| one.answer.as_deref().unwrap()));
    assert_eq!(said, ["Floor", "Deck", ""]);
    assert_eq!(with(&[("Pass", "Roof")]).unwrap_err().reason, Reason::NoSuchArea);
}

#[test]
fn staff_confirm_each_of_several_products_in_a_room_without_seats() {
    for heading in ["product", "Ticket type"] {
        let text =
            format!("order,price,{heading}\nA,20,Entry\nB,9,Reduced\nC,15,Cap\nD,50,Voucher");
        let open = ["Cap", "Entry", "Voucher"].map(|name| (Topic::Products, name));
        assert_eq!(answered(&text, &[]).open(), open);
        let said =
            open.map(|(topic, name)| (topic, name, if name == "Entry" { "Floor" } else { "" }));
        assert_eq!(answered(&text, &said).admitted(), "AB");
    }
    let one = "order,price,product,variation\nA,20,Entry,Early\nB,25,Entry,Late";
    assert_eq!(answered(one, &[]).admitted(), "AB");
}

#[test]
fn the_add_ons_of_a_package_can_admit_and_share_its_price() {
    let members = (2..6).map(|position| format!("\nA,{position},0,Member,1"));
    let text = format!(
        "order,position,price,product,add_on\nA,1,50.01,Family,{}",
        String::from_iter(members)
    );
    let unanswered = answered(&text, &[]);
    let listed = unanswered.questions.iter().map(|one| (one.key.as_str(), one.answer.as_deref()));
    assert_eq!(Vec::from_iter(listed), [("Family", Some("Floor")), ("Member", Some(""))]);

    let mut said = vec![(Topic::Products, "Member", "Floor")];
    assert_eq!(answered(&text, &said).open(), [(Topic::Products, "Family")]);
    said.push((Topic::Products, "Family", ""));
    assert_eq!(answered(&text, &said).prices(), [1_251, 1_250, 1_250, 1_250]);
}

#[test]
fn an_add_on_that_admits_nobody_is_part_of_the_price() {
    let text = "order,position,status,price,product,add_on\n\
        A,1,paid,25,Entry,\nA,2,paid,5,Fare,1\nA,3,paid,25,Entry,\nA,4,canceled,5,Fare,3\n\
        A,5,paid,2,Entry,3";
    let found = answered(text, &[(Topic::Products, "Entry", "Floor")]);
    assert_eq!(found.prices(), [3_000, 2_700]);
    assert!(found.questions.iter().any(|one| one.key == "Entry (add-on)"));
}
