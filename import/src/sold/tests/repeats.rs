//! A second file of one event: which ticket each row is, and which answers still hold.

use super::*;

const HEADER: &str = "order,status,email,name,section,row,seat,price,code\n";

/// The position of each paid and each unpaid row of the order in `second`, once `first` is
/// imported. Rows are separated by `|`, and lack the order's number.
fn matched(first: &str, second: &str) -> (Vec<u32>, Vec<u32>) {
    let order = |rows: &str| {
        let rows = String::from_iter(rows.split('|').map(|row| format!("K,{row}\n")));
        orders(&format!("{HEADER}{rows}")).orders.remove(0)
    };
    let known = Vec::from_iter(order(first).paid.iter().map(SoldTicket::marks));
    let mut order = order(second);
    order.match_tickets(&known);
    (order.paid.iter().map(|row| row.position).collect(), positions(&order.unpaid))
}

#[test]
fn a_row_is_known_by_its_code_then_its_seat_then_its_person() {
    let first = "paid,a@x.org,Ada,,B,1,30,c1|paid,a@x.org,Bo,,B,2,30,c2|paid,a@x.org,Cy,,B,3,30,c3";
    for (second, expected) in [
        ("paid,a@x.org,Ada,,B,1,30,c2", vec![2]),
        ("paid,a@x.org,Ada,,B,3,30,new", vec![3]),
        ("paid,a@x.org,Bo,,B,9,30,new", vec![2]),
        ("paid,b@x.org,cy,Floor,,,30,new", vec![3]),
        ("paid,a@x.org,Dee,,B,9,30,new", vec![4]),
        ("paid,a@x.org,Cy,,B,3,30,|paid,a@x.org,Ada,,B,1,30,", vec![3, 1]),
    ] {
        assert_eq!(matched(first, second).0, expected, "{second}");
    }
}

#[test]
fn standing_rows_without_codes_are_told_apart_by_name_and_price_and_then_by_line() {
    let first =
        "paid,,Ada,Floor,,,30,|paid,,Bo,Floor,,,30,|paid,,Bo,Floor,,,15,|paid,,Bo,Floor,,,15,";
    assert_eq!(matched(first, "paid,,Bo,Floor,,,15,|paid,,Bo,Floor,,,15,").0, [3, 4]);
    assert_eq!(matched(first, "paid,,Bo,Floor,,,30,|paid,,Eve,Floor,,,30,").0, [2, 1]);
}

#[test]
fn a_cancelled_row_voids_only_its_own_ticket() {
    let first = "paid,a@x.org,Ada,,B,1,30,c1|paid,a@x.org,Ada,,B,2,30,c2";
    for (second, expected) in [
        ("void,a@x.org,Ada,,B,2,30,c2|paid,a@x.org,Ada,,B,1,30,c1", (vec![1], vec![2])),
        ("void,a@x.org,Ada,,B,1,30,never", (vec![], vec![3])),
        ("void,a@x.org,Ada,,B,9,30,", (vec![], vec![3])),
        ("void,a@x.org,Ada,,B,1,30,|paid,a@x.org,Ada,,B,1,30,", (vec![1], vec![3])),
        // The order has a mistake, so its paid row is left out.
        ("void,a@x.org,Ada,,,,30,|paid,a@x.org,Ada,,B,1,x,c1", (vec![], vec![3])),
    ] {
        assert_eq!(matched(first, second), expected, "{second}");
    }
}

/// What the second file gives without any answer, after a real import of the first.
fn repeated(first: &str, choices: Choices, second: &str) -> Orders {
    let found = import(first.as_bytes(), &club(), choices).unwrap();
    assert_eq!(found.open(), []);
    let mut choices = Choices::default();
    choices.answers.memory = found.choices.into_iter().collect();
    import(second.as_bytes(), &club(), choices).unwrap()
}

#[test]
fn products_and_statuses_are_remembered_by_their_words() {
    let first =
        "order,product,Fate,price\nA,Standing,fine,20\nB,Parking,fine,5\nC,Standing,gone,20";
    let said = || {
        answers(&[
            (Topic::Headings, "Fate", "status"),
            (Topic::Statuses, "fine", "paid"),
            (Topic::Statuses, "gone", "cancelled"),
            (Topic::Products, "Standing", "Floor"),
            (Topic::Products, "Parking", ""),
        ])
    };
    let same =
        repeated(first, said(), "FATE;price;order;product\nfine;5;B;parking\nfine;9;D;Standing");
    assert_eq!(same.admitted(), "D");
    assert!(same.questions.iter().all(|question| question.is_remembered));

    let new = repeated(first, said(), "order,product,Fate,price\nE,T-shirt,lost,20");
    assert_eq!(new.open(), [(Topic::Statuses, "Fate: lost"), (Topic::Products, "T-shirt")]);
}

#[test]
fn an_answer_holds_only_for_its_heading() {
    let first = "order,quantity,price\nA,3,30";
    let said = || answers(&[(Topic::PriceFor, "", "all")]);
    assert_eq!(repeated(first, said(), "price,order,quantity\n8,B,2").prices(), [400, 400]);
    assert_eq!(
        repeated(first, said(), "order,quantity,Preis\nB,2,8").open(),
        [(Topic::PriceFor, "")]
    );

    let said = || answers(&[(Topic::Price, "", "7")]);
    assert_eq!(repeated("order,code\nA,a", said(), "order,code\nB,b").prices(), [700]);
    let priced = repeated("order,code\nA,a", said(), "order,code,price\nB,b,");
    assert_eq!(priced.skips(), [(2, Reason::Empty)]);
}

#[test]
fn columns_are_remembered_by_their_headings() {
    let columns = [(Field::Price, Some(1)), (Field::Status, None)];
    let said = || Choices { columns: columns.into(), ..Choices::default() };
    let first = "order,Sum,status\nA,30,void";
    let found = repeated(first, said(), "status,order,Sum\nvoid,B,12");
    assert_eq!((found.prices(), found.recalled_columns.len()), (vec![1_200], 2));
    let other = repeated(first, said(), "order,price,Bestellstatus\nB,12,void\nC,9,paid");
    assert_eq!((other.prices(), other.recalled_columns), (vec![900], vec![]));
}

#[test]
fn the_chosen_events_are_remembered_and_others_ask() {
    let first = "order,event,price\nA,Quartets,30\nB,Trios,30";
    let said = || answers(&[(Topic::EventValue, "", "Trios")]);
    assert_eq!(repeated(first, said(), "order,event,price\nC,Trios,1\nD,Duos,1").admitted(), "C");
    let renamed = repeated(first, said(), "order,event,price\nC,Solos,1\nD,Duos,1");
    assert_eq!(renamed.open(), [(Topic::EventValue, "")]);

    let all = || Choices { event_column: Some(None), ..Choices::default() };
    assert_eq!(repeated(first, all(), first).admitted(), "AB");
    assert_eq!(
        repeated(first, all(), &format!("{first}\nC,Duos,1")).open(),
        [(Topic::EventValue, "")]
    );
}

#[test]
fn a_lowered_quantity_voids_the_rest_of_its_row() {
    let order = |row: &str| {
        let file = format!("order,quantity,price,code\nK,{row}");
        answered(&file, &[]).orders.remove(0)
    };
    for (first, second, voided) in [
        ("3,0,c1", "2,0,c1", vec![2_000_001]),
        ("3,0,", "1,0,", vec![1_000_001, 2_000_001]),
        ("2,0,c1", "0,0,c1", vec![1, 1_000_001]),
        ("2,0,c1", "1,0,other", vec![]),
    ] {
        let known = Vec::from_iter(order(first).paid.iter().map(SoldTicket::marks));
        let mut order = order(second);
        order.match_tickets(&known);
        assert_eq!(positions(&order.unpaid), voided, "{first} {second}");
    }
}
