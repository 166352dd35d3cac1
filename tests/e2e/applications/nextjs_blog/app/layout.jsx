import Link from "next/link";
import "../public/style.css";

export const metadata = { title: "Blog", icons: "/logo.svg?icon" };

export default function Layout({ children }) {
    return (
        <html lang="en">
            <body>
                <img src="/logo.svg" alt="Logo" />
                <nav>
                    <Link href="/">Home</Link>
                    <Link href="/about">About</Link>
                    <Link href="/pricing">Pricing</Link>
                    <Link href="/account">Account</Link>
                </nav>
                {children}
            </body>
        </html>
    );
}
