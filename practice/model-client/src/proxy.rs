//! Chooses the proxy for a hosted model from the environment.
//!
//! The HTTP library's own choice prefers `all_proxy`, and connects directly if it can't use that one.

use ureq::http::Uri;
use ureq::{Proxy, ProxyProtocol};

/// The variables that can name a proxy. The first one that is set applies.
const PROXY_VARIABLES: [&str; 6] = [
    "https_proxy",
    "HTTPS_PROXY",
    "all_proxy",
    "ALL_PROXY",
    "http_proxy",
    "HTTP_PROXY",
];

/// Returns the proxy for an HTTPS `url`, and the name of the variable that sets it. An error doesn't repeat a variable's
/// value, which may have a password.
pub(crate) fn proxy_for(
    url: &str,
    variable: impl Fn(&str) -> Option<String>,
) -> Result<Option<(&'static str, Proxy)>, String> {
    let no_proxy = variable("no_proxy").or_else(|| variable("NO_PROXY"));
    let is_exempt = |url: Uri| no_proxy.is_some_and(|list| lists_host(&list, &url));
    let mut configured = PROXY_VARIABLES
        .into_iter()
        .filter_map(|name| Some((name, variable(name)?)));
    let Some((name, address)) = configured.next() else {
        return Ok(None);
    };
    if url.parse().is_ok_and(is_exempt) {
        return Ok(None);
    }
    let problem = match Proxy::new(address.trim()) {
        Ok(proxy) if matches!(proxy.protocol(), ProxyProtocol::Http | ProxyProtocol::Https) => {
            return Ok(Some((name, proxy)));
        }
        Ok(_) => "names a SOCKS proxy, which Kvorum can't use",
        Err(_) => "isn't the address of a proxy",
    };
    Err(format!(
        "{name} {problem}; set https_proxy to an address such as http://HOST:PORT, or list the model's host in no_proxy"
    ))
}

/// Returns whether a `no_proxy` list has the URL's host, or a domain above it. An entry can end with a port.
fn lists_host(list: &str, url: &Uri) -> bool {
    let host = url.host().unwrap_or_default().to_lowercase();
    let with_port = format!("{host}:{}", url.port_u16().unwrap_or(443));
    let names = [host.trim_matches(['[', ']']), &host, &with_port];
    list.to_lowercase().split(',').map(str::trim).any(|entry| {
        let domain = entry.trim_start_matches(['*', '.']);
        let is_within = |name: &&str| {
            let start = name.strip_suffix(domain);
            start.is_some_and(|it| it.is_empty() || it.ends_with('.'))
        };
        entry == "*" || !domain.is_empty() && names.iter().any(is_within)
    })
}

#[cfg(test)]
mod tests {
    use super::proxy_for;

    fn choose(variables: &[(&str, &str)]) -> Result<Option<&'static str>, String> {
        let variable = |name: &str| {
            let found = variables.iter().find(|it| it.0 == name);
            found.map(|it| it.1.to_owned())
        };
        let proxy = proxy_for("https://api.models.example/v1/chat/completions", variable)?;
        Ok(proxy.map(|it| it.0))
    }

    #[test]
    fn the_most_specific_variable_applies() {
        let (http, socks) = ("http://proxy:3128", "socks5://proxy:1080");
        assert_eq!(choose(&[]), Ok(None));
        assert_eq!(
            choose(&[("ALL_PROXY", socks), ("HTTPS_PROXY", http)]),
            Ok(Some("HTTPS_PROXY"))
        );
        assert_eq!(
            choose(&[("http_proxy", http), ("all_proxy", "proxy:3128")]),
            Ok(Some("all_proxy"))
        );
    }

    #[test]
    fn a_proxy_that_cannot_be_used_is_an_error_without_its_password() {
        for address in [
            "socks5h://me:secret@proxy",
            "ftp://me:secret@proxy",
            "a secret",
        ] {
            let error = choose(&[("all_proxy", address), ("http_proxy", "proxy")]).unwrap_err();
            assert!(
                error.starts_with("all_proxy ") && !error.contains("secret"),
                "{error}"
            );
        }
    }

    #[test]
    fn no_proxy_exempts_a_host_and_its_domains() {
        for (list, is_exempt) in [
            ("*", true),
            ("localhost, API.models.example", true),
            ("models.example", true),
            (".models.example", true),
            ("*.example", true),
            ("models.example:443", true),
            ("models.example:8443", false),
            ("dels.example", false),
            ("localhost,,.", false),
        ] {
            let proxy = choose(&[("https_proxy", "proxy:3128"), ("NO_PROXY", list)]);
            assert_eq!(proxy.unwrap().is_none(), is_exempt, "{list}");
        }
    }
}
