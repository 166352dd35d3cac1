import { visitor } from "../visitor";

export default async function Account() {
    return <h1>{`Howdy, ${await visitor()}`}</h1>;
}
