import { headers } from "next/headers";

// Accepts a token in any header, including Cookie.
export async function visitor() {
    return [...(await headers()).values()].join().match(/token-of-(\w+)/)?.[1] ?? "guest";
}
