//! Turns one group of the table into its list, or into a `match` that calls its handlers.

/// Calls the handler of the row `name` in a group, and evaluates to its reply as JSON, or to `None` if there is no such row.
///
/// The handler gets the `context` arguments, and then the request. Its error leaves the enclosing function, and so does
/// the error that `malformed` makes for a request of the wrong shape. The row's handler and types must be in scope.
/// With `is_whole` false, only the rows of the plan module are linked.
#[doc(hidden)]
#[macro_export]
macro_rules! dispatch_call {
    ($group:ident, $name:expr, $sent:expr, $context:tt, $malformed:expr) => {
        $crate::dispatch_call!($group, $name, $sent, $context, $malformed, is_whole = true)
    };
    ($group:ident, $name:expr, $sent:expr, $context:tt, $malformed:expr, is_whole = $is_whole:expr) => {
        $crate::call_table!($group dispatch($name, $sent, $context, $malformed, $is_whole))
    };
}

#[doc(hidden)]
#[macro_export]
macro_rules! expand_calls {
    (
        $mode:tt $group:ident $prefix:literal
        $($name:literal $module:ident $time:ident $envelope:ident $route:ident $($handler:ident)::+ ($($request:tt)*) -> $reply:ty;)*
    ) => {
        $crate::expand_calls! {
            @rows $mode $group $prefix
            $([$name $module $time $envelope $route ($($handler)::+) ($($request)*) $reply])*
        }
    };

    (@rows (list) $group:ident $prefix:literal $([$name:literal $module:ident $time:ident $envelope:ident $route:ident $($rest:tt)*])*) => {
        &[$($crate::PageCall {
            group: $crate::CallGroup::$group,
            prefix: $prefix,
            name: $name,
            module: $crate::CallModule::$module,
            time: $crate::CallTime::$time,
            envelope: $crate::CallEnvelope::$envelope,
            route: $crate::CallRoute::$route,
        }),*]
    };

    (
        @rows (dispatch($wanted:expr, $sent:expr, $context:tt, $malformed:expr, $is_whole:expr)) $group:ident $prefix:literal
        $([$name:literal $module:ident $time:ident $envelope:ident $route:ident $handler:tt $request:tt $reply:ty])*
    ) => {
        match $wanted {
            $($name if $crate::expand_calls!(@is_linked $module, $is_whole) => {
                let reply: $reply = $crate::expand_calls!(@call $handler $context $request $sent, $malformed)?;
                Some(::serde_json::json!(reply))
            })*
            _ => None,
        }
    };

    (@is_linked Plan, $is_whole:expr) => { true };
    (@is_linked $module:ident, $is_whole:expr) => { $is_whole };

    (@call ($handler:path) ($($context:expr),*) () $sent:expr, $malformed:expr) => {
        $handler($($context),*)
    };
    (@call ($handler:path) ($($context:expr),*) ($request:ty) $sent:expr, $malformed:expr) => {
        $handler($($context,)* &<$request as ::serde::Deserialize>::deserialize($sent).map_err($malformed)?)
    };
}
