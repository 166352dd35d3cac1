import { visitor } from "../../visitor";

// Unlike a dynamic page, a route handler sends no Cache-Control.
export async function GET() {
    return Response.json({ greeting: `Howdy, ${await visitor()}` });
}
