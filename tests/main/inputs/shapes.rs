//! Values and fields that look like something else lead to no false verdict.

use super::unread::{PLAIN, check};
use crate::kit::Desk;

#[test]
fn a_return_without_further_fields_belongs_to_its_conditional_call() {
    let lines = r#"{"process":"a","type":"invoke","f":"set","value":5,"key":"k","if_absent":true}
{"process":"a","type":"ok","f":"set","value":5,"key":"k"}
{"process":"a","type":"invoke","f":"get","key":"k"}
{"process":"a","type":"ok","f":"get","value":5,"key":"k"}
"#;
    Desk::with(&[("h", lines.as_bytes())]).run("check h").exits(0);
    Desk::with(&[("h", lines.repeat(2).as_bytes())]).run("check h").exits(1);
}

#[test]
fn a_delete_that_only_returns_true_may_be_idempotent() {
    let twice = ["put 'input':'a','output':{'etag':'e1'}", "delete 'output':true", "delete 'output':true"];
    check(&twice, PLAIN, 3, &["deletes=found"]);
    check(&twice, ("", "--model-option deletes=found"), 1, &[]);
    check(&twice, ("", "--model-option deletes=ignored"), 0, &[]);
}

#[test]
fn a_version_that_only_reads_have_need_not_be_that_of_the_key() {
    let reads = ["put 'input':1", "get 'output':1,'revision':2", "get 'output':1,'revision':3"];
    check(&reads, PLAIN, 3, &["`revision`"]);
}

#[test]
fn values_of_a_map_that_have_the_shape_of_results_are_not_guessed() {
    for operations in [
        ["put 'input':[1,true]", "get 'output':[1,true]", "contains 'output':true"],
        ["put 'input':[1,2]", "replace 'input':[3,4],'output':true", "get 'output':[3,4]"],
        ["put 'input':'ok'", "put-if-absent 'input':'b','output':'ok'", "get 'output':'ok'"],
    ] {
        check(&operations, PLAIN, 3, &["can't tell this value"]);
    }
}

#[test]
fn a_lease_may_be_renewed_for_a_duration_and_after_a_refused_write() {
    let renewed = ["acquire 'output':1", "renew 'input':30,'output':true"];
    check(&renewed, PLAIN, 3, &["If its input is a duration"]);
    check(&renewed, ("", "--model-option results=unchecked"), 1, &[]);
    let refused = ["acquire 'output':1", "write 'input':[1,'x'],'output':false", "renew 'input':1,'output':true"];
    check(&refused, ("", "--model-option fencing=highest"), 0, &[]);
}

#[test]
fn a_constant_note_is_no_error() {
    let noted = ["put 'input':1,'output':{'status':'ok','note':'nothing'}", "get 'output':1"];
    check(&noted, PLAIN, 0, &[]);
    check(&["put 'input':1,'remarks':'checked'", "put 'input':2", "get 'output':2"], PLAIN, 0, &[]);
}

#[test]
fn the_conditions_of_an_operation_that_timed_out_count() {
    for field in ["'nx':true", "'ttl':5", "'expected_timestamp':1"] {
        let lost = format!("put 'input':2,'status':'info',{field}");
        check(&["put 'input':1", &lost, "get 'output':2"], PLAIN, 3, &["line 2"]);
    }
    let lost = "put 'input':2,'status':'info','reason':'timed out'";
    check(&["put 'input':1", lost, "get 'output':2,'read_only':true"], PLAIN, 0, &[]);
}
