export default async function Rates() {
  const answer = await fetch(`${process.env.API_URL}/rates`);
  if (!answer.ok) throw new Error('The rates could not be loaded');
  return <pre>{await answer.text()}</pre>;
}
