//! Lists of members, as houses keep them.

use super::*;

fn list(text: &str) -> MemberList {
    read(text.as_bytes().into(), None).unwrap()
}

/// The members by the proposed column; `None` if there is no proposal.
fn proposed(text: &str) -> Option<Vec<String>> {
    let list = list(text);
    list.proposal().map(|identity| list.members(identity))
}

#[test]
fn members_are_identified_by_their_addresses() {
    for text in [
        "No.,Name,E-mail\n1,Ann Lee,ann@example.org\n2,Max Roe,max@example.org",
        "1\tAnn Lee\tAnn@Example.org\n2\tMax Roe\t max@example.org ",
        "Patrons of the Mill, 2031;;\n;;\nName;E-mail;Town\nAnn;ann@example.org;Ulm\n\
         Max;max@example.org;Ulm",
        "Patrons\nJméno;Adresa\nAnn;ann@example.org\nMax;mailto:max@example.org",
        "Patrons, 2031\n\nann@example.org\nmax@example.org",
        "Members\nE-Mail-Adresse\nann@example.org\nmax@example.org",
        "ann@example.org, max@example.org",
        "Ann Lee <ann@example.org>; Max Roe <max@example.org>",
    ] {
        assert_eq!(proposed(text).unwrap(), ["ann@example.org", "max@example.org"], "{text}");
    }
}

#[test]
fn without_one_column_of_addresses_nothing_is_proposed() {
    for text in [
        "No.;Name\n1;Ann\n2;Max",
        "Ann;17\nMax;18",
        "Lee, Ann\nLee, Max",
        "E-mail;Invited by\nann@example.org;max@example.org\nivy@example.org;max@example.org",
        "ann@example.org;max@example.org\nivy@example.org;max@example.org",
    ] {
        assert_eq!(proposed(text), None, "{text}");
    }
    assert_eq!(list("Lee, Ann\nLee, Max").members(Identity::WholeRow), ["lee ann", "lee max"]);
    assert_eq!(list("Name;Nr.\nAnn;017\nMax;-").members(Identity::Column(1)), ["017", ""]);
}

#[test]
fn people_without_an_address_do_not_become_one_member() {
    let text = "Name;E-mail\nIvy;none\nAnn;ann@example.org\nJo;none\nMax;max@example.org";
    let members = proposed(text).unwrap();
    assert_eq!(members, ["", "ann@example.org", "", "max@example.org"]);
    assert_eq!(count(&members), 2);
    let few = list("Name;E-mail\nIvy;n/a\nAnn;ann@example.org\nJo;n/a\nMax;K17");
    assert_eq!(few.members(Identity::Column(1)), ["", "ann@example.org", "", "k17"]);
}

#[test]
fn every_line_of_a_single_column_is_a_member() {
    assert_eq!(
        proposed("0017\nann@example.org\nNew  Member").unwrap(),
        ["0017", "ann@example.org", "new member"]
    );
}

#[test]
fn the_organiser_can_say_what_the_first_row_is() {
    let rows = |text: &str, first| read(text.as_bytes().into(), Some(first)).unwrap().sheet.rows;
    assert_eq!(rows("Ivy\nann@example.org", FirstRow::Member).len(), 2);
    assert_eq!(rows("Patrons\nWho;Card\nAnn;17", FirstRow::Header).len(), 1);
}
