export default function Pricing() {
    return <h1>Pricing page</h1>;
}
