// The types of the API. `npm run types` generates the module "openapi" from docs/openapi.json.

import type { components, paths } from "openapi";

/** A schema of the API by name, such as `Schema<"Hold">`. */
export type Schema<Name extends keyof components["schemas"]> = components["schemas"][Name];

/** An event with `?expand=venue,performers`. */
export type FullEvent = Omit<Schema<"Event">, "venue" | "performers"> & {
  venue: Schema<"Venue">;
  performers: Schema<"Performer">[];
};

/** How the node reads a list of sold tickets. */
export type OrderFile =
  paths["/order-list"]["post"]["responses"][200]["content"]["application/json"];

/** One page of a list. */
export type List<Item> = { data: Item[]; has_more: boolean; next_cursor?: string };

/**
 * What a view gets from the router: the named parts of its path, the query, and the
 * fragment without `#`.
 */
export type ViewProps = {
  params: Record<string, string>;
  query: URLSearchParams;
  fragment: string;
};
