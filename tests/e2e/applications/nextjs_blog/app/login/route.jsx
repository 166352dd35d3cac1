import { cookies } from "next/headers";

export async function POST(request) {
    const name = (await request.formData()).get("username");
    (await cookies()).set("session", `token-of-${name}`, { httpOnly: true, secure: true });
    return new Response(null, { status: 204 });
}
