//! Converts `[extract]` of the configuration into rules of [`causet_traces::extract`].

use crate::config::Loaded;
use causet_checkers::suggest;
use causet_formats::RuleMapping;
use causet_report::outcome::InputError;
use causet_traces::extract::{self, Rule, RuleText, TEMPLATES};
use std::sync::Arc;

/// The rules of the configured rule sets, followed by the configured rules.
pub fn rules(loaded: &Loaded) -> Result<Vec<Rule>, Vec<InputError>> {
    let (mut rules, mut errors) = (Vec::new(), Vec::new());
    let extract = &loaded.config.extract;
    for set in &extract.rule_sets {
        match extract::rule_set(set.as_ref()) {
            Some(texts) => {
                rules.extend(texts.iter().map(|text| Rule::new(text).expect("built-in rules are valid")));
            }
            None => {
                let known = extract::RULE_SETS.iter().map(|set| set.entry.id);
                let message = format!("no rule set `{}`{}", set.as_ref(), suggest(set.as_ref(), known));
                errors.push(loaded.error(&set.span(), message));
            }
        }
    }
    let states_first_version = extract.rules.iter().any(|rule| rule.as_ref().first_version.is_some());
    for (at, rule) in extract.rules.iter().enumerate() {
        let (span, rule) = (rule.span(), rule.as_ref());
        let text = RuleText {
            name: rule.name.clone().unwrap_or_else(|| format!("rule {} of {}", at + 1, loaded.path.display())),
            is_optional: rule.optional,
            span: rule.span.clone(),
            service: rule.service.clone(),
            kind: rule.kind.map(|kind| kind.id().to_owned()),
            attributes: rule.attributes.clone().into_iter().collect(),
            templates: [
                Some(rule.f.clone()),
                rule.key.clone(),
                rule.input.clone(),
                rule.output.clone(),
                rule.status.clone(),
                rule.process.clone(),
            ],
        };
        if rule.span.is_none() && rule.service.is_none() && rule.kind.is_none() && rule.attributes.is_empty() {
            let message = "this rule matches every span; add span, service, kind or attributes";
            errors.push(loaded.error(&span, message));
            continue;
        }
        // The versions of reads and writes would be one apart.
        let has_versions = rule.roles.as_ref().is_some_and(|roles| roles.has_versions());
        if has_versions && states_first_version && rule.first_version.is_none() {
            errors.push(loaded.error(&span, "this rule has versions, so it needs `first-version` like the other one"));
            continue;
        }
        let has_roles = rule.roles.is_some() || rule.words.is_some() || rule.first_version.is_some();
        let mapping = RuleMapping::new(rule.roles.clone(), rule.words.clone(), rule.first_version);
        match Rule::new(&text) {
            Ok(rule) if rule.is_built_in() && has_roles => {
                let message = "the rule set that `f` names takes no `roles`, `words` or `first-version`";
                errors.push(loaded.error(&span, message));
            }
            Ok(rule) => rules.push(rule.with_roles(Arc::new(mapping))),
            Err((field, message)) => {
                let field = TEMPLATES.get(field).map_or(String::new(), |name| format!("`{name}`: "));
                errors.push(loaded.error(&span, format!("{field}{message}")));
            }
        }
    }
    if errors.is_empty() { Ok(rules) } else { Err(errors) }
}
