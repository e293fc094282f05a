//! Headings, and the ways in which a file is saved.

use super::*;

const PRETIX: &str = "\
Event slug,Order code,Position ID,Status,Email,Order date,Product,Product ID,Variation,Price,\
Tax value,Attendee name,Attendee name: Given name,Attendee email,Company,Ticket secret,Seat ID,\
Seat name,Seat zone,Seat row,Seat number,Blocked,Add-on to position ID,Company,\
Invoice address name,Order locale,Check-in lists
gala,K7X2M,1,paid,Zoe@Example.org,2031-01-02,Ticket,4,,39.50,2.58,Zoë Müller,Zoë,z@example.net,,\
aB3x,s1,\"Stalls, Row A, Seat 1\",Stalls,A,1,,,,Jörg Müller,de-informal,
gala,K7X2M,2,paid,Zoe@Example.org,2031-01-02,Programme,5,,4.00,0.26,,,,,c4,,,,,,,1,,Jörg Müller,de,
gala,P9QRS,1,pending,max@example.org,2031-01-03,Ticket,4,Reduced,20.00,1.31,,,,,d5,s2,,Stalls,A,2
";

const PRETIX_GERMAN: &str = "\
Kurzname der Veranstaltung;Bestellnummer;Position;Status;E-Mail;Bestelldatum;Produkt;Variante;\
Preis;Name Teilnehmer*in;Name Teilnehmer*in: Vorname;Ticket-Code;Sitzplatz-ID;Sitzbereich;\
Sitzreihe;Sitzplatz-Nummer;Gesperrt;Zusatzprodukt zu Position;Rechnungsadresse: Name;Bestellsprache
gala;K7X2M;1;bezahlt;zoe@example.org;02.01.2031;Ticket;;39,50;Zoë Müller;Zoë;aB3x;s1;Stalls;A;1;;;\
Jörg Müller;de
gala;K7X2M;2;bezahlt;zoe@example.org;02.01.2031;Programme;;4;;;c4;;;;;;1;Jörg Müller;de
gala;P9QRS;1;ausstehend;max@example.org;03.01.2031;Ticket;Reduced;20;;;d5;s2;Stalls;A;2
";

#[test]
fn an_export_of_pretix_is_read_in_both_languages() {
    let found = orders(PRETIX);
    let buyer = Buyer {
        email: "zoe@example.org".into(),
        name: "Jörg Müller".into(),
        language: Language::parse("de"),
    };
    let ticket = found.tickets()[0];
    assert_eq!((&ticket.buyer, ticket.name.as_str(), ticket.price), (&buyer, "Zoë Müller", 4_350));
    assert_eq!(ticket.codes, [CodeHash::of("aB3x")]);
    assert_eq!(found.labels(&hall(&[])), ["Stalls-A-1"]);
    assert_eq!(found.skips(), [(3, Reason::AdmitsNobody), (4, Reason::Pending)]);
    assert_eq!(found.warns(), []);
    assert_eq!(orders(PRETIX_GERMAN).orders, found.orders);
}

#[test]
fn a_file_gives_the_same_orders_however_it_is_saved() {
    let without_lines = |bytes: &[u8]| {
        let mut orders = import(bytes, &hall(&["Floor"]), Choices::default()).unwrap().orders;
        for order in &mut orders {
            order.line = 0;
            order.paid.iter_mut().for_each(|ticket| ticket.line = 0);
        }
        orders
    };
    let (header, rows) = PRETIX_GERMAN.split_once('\n').unwrap();
    let utf16 = format!("\u{feff}{}", PRETIX_GERMAN.replace(';', "\t"));
    for bytes in [
        PRETIX_GERMAN.replace(';', " | ").into_bytes(),
        PRETIX_GERMAN.replace('\n', "\r\n;;;\r\n").into_bytes(),
        PRETIX_GERMAN.replace("39,50", "39,5 €").replace("bezahlt", "Bezahlt").into_bytes(),
        format!("{}\n{rows}", header.to_uppercase()).into_bytes(),
        format!("Bestellungen, Stand Januar\n\n{PRETIX_GERMAN}").into_bytes(),
        format!("\u{feff}sep=;\n{PRETIX_GERMAN}").into_bytes(),
        encoding_rs::WINDOWS_1252.encode(PRETIX_GERMAN).0.into_owned(),
        utf16.encode_utf16().flat_map(u16::to_le_bytes).collect(),
    ] {
        let text = String::from_utf8_lossy(&bytes);
        assert_eq!(without_lines(&bytes), without_lines(PRETIX.as_bytes()), "{text}");
    }
}

#[test]
fn a_file_that_cannot_be_used_is_refused_with_the_cause() {
    for (text, reason) in [
        ("", Reason::NoRows),
        ("PK\x03\x04", Reason::Workbook),
        ("product,price\nFloor,12", Reason::MissingColumns),
        ("order,price,name\nA,1,\"Ann\nB,1,Max\n", Reason::OpenQuote),
    ] {
        let error = import(text.as_bytes(), &hall(&[]), Choices::default()).unwrap_err();
        assert_eq!(error.reason, reason, "{text}");
    }
    assert_eq!(orders("order,price\nA,39,50").skips(), [(2, Reason::ExtraCells)]);
    assert_eq!(
        orders("order,price,code,price\nA,1,x,25").warns(),
        [(1, Reason::FirstColumnUsed), (0, Reason::NoNames)]
    );
}

#[test]
fn staff_assign_the_columns_that_have_unknown_headings() {
    let text = "Ventes 2031\n\nCommande;Nom;Tarif\n17;;12\n18;Léa;14";
    let preview = preview(text);
    assert_eq!((preview.rows, preview.columns.len()), (2, 0));
    assert_eq!(preview.headings[1], ("Nom".into(), "Léa".into()));
    assert_eq!(reasons(&preview.warnings), [(3, Reason::HeaderAssumed)]);

    let with = |price| {
        let columns =
            [(Field::Order, Some(0)), (Field::Name, Some(1)), (Field::Price, price)].into();
        import(text.as_bytes(), &hall(&["Floor"]), Choices { columns, ..Choices::default() })
    };
    assert_eq!(with(Some(2)).unwrap().tickets()[1].price, 1_400);
    assert_eq!(with(Some(3)).unwrap_err().detail(), "the file has no column 4");
}

#[test]
fn a_heading_with_a_number_sign_has_no_names() {
    let found = orders(
        "Order #,First Name,Last Name,Attendee #,Customer #,Barcode #,Price\n\
         51,Ivy,Stone,801,7731,x1,9",
    );
    let ticket = found.tickets()[0];
    assert_eq!([&ticket.name, &ticket.buyer.name], ["Ivy Stone"; 2]);
    assert_eq!((found.admitted(), &ticket.codes[..]), ("51".into(), &[CodeHash::of("x1")][..]));
    for (headings, cells) in [("Vorname,Name", "Ivy,Stone"), ("First name,Name", "Ivy,Ivy Stone")] {
        let found = orders(&format!("order,price,{headings}\nA,1,{cells}"));
        assert_eq!(found.tickets()[0].name, "Ivy Stone");
    }
}

#[test]
fn what_pretix_has_asked_buyers_is_no_field() {
    let found = answered(
        "Event slug,Order code,Position ID,Status,Product,Price,Position,Quantity,Row,Currency,\
         Date,Arrival,Event,Invoice address name\n\
         fair,A,1,paid,Pass,9,Nurse,3,front,gold,2031-06-01,2031-06-01,Talk,Ivy\n\
         fair,B,1,paid,Pass,9,,2,,,2031-06-02,2031-06-02,Lunch,Max",
        &[],
    );
    assert_eq!((found.open(), found.prices()), (vec![], vec![900, 900]));
}

#[test]
fn staff_enter_the_price_of_a_list_that_has_none() {
    let text =
        "Name,Ticket type,Ticket code,Order ID,Checked-in\nIvy,Entry,k1,A,No\nMax,Entry,k2,B,No";
    assert_eq!(answered(text, &[]).open(), [(Topic::Price, "")]);
    assert_eq!(answered(text, &[(Topic::Price, "", "12,50")]).prices(), [1_250; 2]);
    let wrong = import(text.as_bytes(), &club(), answers(&[(Topic::Price, "", "dear")]));
    assert_eq!(wrong.unwrap_err().reason, Reason::NotPrice);
}

#[test]
fn a_row_without_an_order_number_is_known_in_any_line() {
    let mut rows = vec![
        "1,paid,1,secret-1,B,1,",
        "2,void,1,,B,2,Ann",
        "3,paid,1,,b,02,Max",
        "4,paid,1,,,,Ivy",
        "5,paid,1,,,,",
    ];
    let known = |rows: &[&str]| {
        let found = orders(&format!("pos,status,price,code,row,seat,name\n{}", rows.join("\n")));
        assert!(found.skips().iter().any(|(_, reason)| *reason == Reason::Unidentified));
        let keys = found.orders.iter().map(|order| {
            (order.number.clone(), (order.paid[0].position, order.paid[0].name.clone()))
        });
        BTreeMap::from_iter(keys)
    };
    let first = known(&rows);
    rows.reverse();
    assert_eq!(known(&rows), first);
    assert_eq!((first.len(), &first["Stalls-B-2"]), (3, &(1, "Max".to_owned())));
    assert!(first.keys().all(|number| !number.contains("secret") && !number.contains("vy")));
}

#[test]
fn our_own_export_is_read_again() {
    let old = CodeHash::of("old");
    let found = orders(&format!(
        "event,order,position,ticket,status,holder,email,language,name,section,row,seat,\
         ticket_type,price,price_less_refunds,currency,code,old_code_hash,old_order\n\
         Gala,R-1,1,tkt_1,offered,Ann,ann@example.org,en,Ivy,Floor,,,Reduced,20,15,EUR,X1,{old},Z\n\
         Gala,R-1,2,tkt_2,checked_out,,,,Max,Circle,7,4,Child,20,20,EUR,X2,,Z\n\
         Gala,R-1,3,tkt_3,void,Ann,ann@example.org,en,,Floor,,,,20,0,EUR,,,Z"
    ));
    let [first, second] = found.tickets()[..] else { panic!("{found:?}") };
    assert_eq!((first.price, first.ticket_type), (1_500, TypeNumber::at(0)));
    assert!(first.codes.contains(&old) && first.codes.contains(&CodeHash::of("X1")));
    assert_eq!(first.buyer.name, "Ann");
    assert_eq!(second.buyer, Buyer { name: "Max".into(), ..Buyer::default() });
    assert_eq!(positions(&found.orders[0].unpaid), [3]);
    assert_eq!(
        found.warns(),
        [(2, Reason::Offered), (3, Reason::CheckedIn), (3, Reason::UnknownTicketType)]
    );
}

#[test]
fn our_own_export_asks_nothing_and_keeps_a_shared_code() {
    let old = CodeHash::of("old");
    let found = answered(
        &format!(
            "order,position,ticket,status,section,ticket_type,price_less_refunds,code,\
             old_code_hash,kind,since\n\
             R,1,tkt_1,issued,Floor,Child,5,X1,{old},2,2031-06-01\n\
             R,2,tkt_2,issued,Floor,Senior,9,X2,{old},void,2031-06-02"
        ),
        &[],
    );
    let [first, second] = found.tickets()[..] else { panic!("{found:?}") };
    assert!(first.codes.contains(&old) && first.shared_code.is_none());
    assert_eq!((&second.codes[..], second.shared_code), (&[CodeHash::of("X2")][..], Some(old)));
}

#[test]
fn a_stadium_is_read_at_once() {
    let rows = Vec::from_iter((1..=30).map(|row| row.to_string()));
    let rows = Vec::from_iter(rows.iter().map(String::as_str));
    let sections = (0..100).map(|block| section(&format!("Block {block}"), &rows, 1..=20));
    let plan = Plan { sections: sections.collect(), ..Plan::default() };
    let mut text = String::from("order,price,code,section,row,seat\n");
    for nth in 0..60_000 {
        let [order, block, row, seat] = [nth % 20_000, nth / 600, nth / 20 % 30 + 1, nth % 20 + 1];
        text += &format!("{order},25,c{nth},block {block},{row},{seat}\n");
    }
    let found = import(text.as_bytes(), &plan, Choices::default()).unwrap();
    assert_eq!((found.orders.len(), found.tickets().len()), (20_000, 60_000));
}
