//! Two attributes that save rustc from proving again and again that a future is `Send`.

use proc_macro::TokenStream;
use quote::{ToTokens, quote};
use syn::visit_mut::{self, VisitMut};
use syn::{
    Block, FnArg, ImplItem, Item, ItemStruct, Lifetime, Pat, ReceiverKind, ReturnType, Signature,
    TraitItem, TypeReference, parse_macro_input, parse_quote,
};

/// Lets a `dyn` trait have `async` methods. Put it on the trait and on each implementation.
///
/// ```text
/// async fn pay(&self, method: &str) -> Payment
/// // becomes
/// fn pay<'call>(&'call self, method: &'call str) -> BoxFuture<'call, Payment>
/// ```
///
/// The future owns all named arguments. Methods cannot have type parameters.
///
/// The crate `async-trait` gives each method lifetime bounds. With those, rustc proves `Send` and
/// `Sync` for the implementing type again in every method (rust-lang/rust#157595), which more than
/// doubles the time to check `node`. Use that crate again once rustc has a fix.
#[proc_macro_attribute]
pub fn async_trait(_arguments: TokenStream, item: TokenStream) -> TokenStream {
    let mut item = parse_macro_input!(item as Item);
    match &mut item {
        Item::Trait(definition) => {
            for member in &mut definition.items {
                if let TraitItem::Fn(method) = member {
                    box_future(&mut method.sig, method.default.as_mut());
                }
            }
        }
        Item::Impl(implementation) => {
            for member in &mut implementation.items {
                if let ImplItem::Fn(method) = member {
                    box_future(&mut method.sig, Some(&mut method.block));
                }
            }
        }
        _ => return quote!(compile_error!("expected a trait or its implementation");).into(),
    }
    item.into_token_stream().into()
}

/// Declares that a large struct is `Send` and `Sync`, so that a debug build does not go through its
/// fields for every future that borrows it. That would take a third of the time to compile `node`.
///
/// Clippy and optimised builds have no such declaration, and fail if it would be false.
#[proc_macro_attribute]
pub fn send_sync(_arguments: TokenStream, item: TokenStream) -> TokenStream {
    let item = parse_macro_input!(item as ItemStruct);
    let name = &item.ident;
    quote! {
        #item

        #[cfg(all(debug_assertions, not(clippy)))]
        #[allow(unsafe_code)]
        const _: () = {
            // SAFETY: the other builds prove both for the same fields.
            unsafe impl Send for #name {}
            unsafe impl Sync for #name {}
        };

        const _: () = {
            const fn is_send_and_sync<T: Send + Sync>() {}
            is_send_and_sync::<#name>();
        };
    }
    .into()
}

/// Rewrites a method if it is `async`.
fn box_future(signature: &mut Signature, body: Option<&mut Block>) {
    if signature.asyncness.take().is_none() {
        return;
    }
    NameLifetimes.visit_signature_mut(signature);
    signature.generics.params.push(parse_quote!('call));
    let output = match &signature.output {
        ReturnType::Default => quote!(()),
        ReturnType::Type(_, output) => quote!(#output),
    };
    signature.output = parse_quote! {
        -> ::std::pin::Pin<Box<dyn Future<Output = #output> + Send + 'call>>
    };

    let Some(body) = body else { return };
    // A block captures only what it uses, so a guard or permit would be dropped before it runs.
    let mut captures = Vec::new();
    for argument in &mut signature.inputs {
        if let FnArg::Typed(argument) = argument
            && let Pat::Ident(binding) = &mut *argument.pat
        {
            let mutability = binding.mutability.take();
            captures.push(quote!(let #mutability #binding = #binding;));
        }
    }
    let statements = &body.stmts;
    body.stmts = parse_quote! {
        Box::pin(async move {
            // An `async` block cannot declare its type. It takes that of the first `return`.
            if let Some(output) = None::<#output> {
                return output;
            }
            #(#captures)*
            #(#statements)*
        })
    };
}

/// Replaces elided lifetimes with `'call`.
struct NameLifetimes;

impl VisitMut for NameLifetimes {
    fn visit_receiver_kind_mut(&mut self, receiver: &mut ReceiverKind) {
        if let ReceiverKind::Reference(_, lifetime, _) = receiver {
            lifetime.get_or_insert(parse_quote!('call));
        }
    }

    fn visit_type_reference_mut(&mut self, reference: &mut TypeReference) {
        reference.lifetime.get_or_insert(parse_quote!('call));
        visit_mut::visit_type_reference_mut(self, reference);
    }

    fn visit_lifetime_mut(&mut self, lifetime: &mut Lifetime) {
        if lifetime.ident == "_" {
            *lifetime = parse_quote!('call);
        }
    }
}
