import Image from "next/image";

export default function Home() {
    return (
        <main>
            <h1>First title</h1>
            <Image src="/photo.png" alt="A hill" width={320} height={120} />
        </main>
    );
}
