/** Returns a lesson template with one step of each kind. */
export function lessonToStart(name: string): string {
  const title = name.replaceAll('-', ' ');
  return `# ${title.charAt(0).toUpperCase()}${title.slice(1)}

## Look

\`\`\`step
scenario: raft/happy-path
seed: 1
until: became-leader        # a time (1.5 s), or words of an event; "before …" stops right before it
focus: cluster              # nodes and panels: cluster, messages, clients, state, event
\`\`\`

Say here what there is to see, in a few sentences.

## Ask

\`\`\`step
until: 1 s
question: The leader is about to crash. What will happen?
answers:
  Nothing works any more: Three of five servers are enough.
  Another server leads soon: Right. The others notice that they hear nothing.
right: Another server leads soon
\`\`\`

## Let them try

\`\`\`step
until: 1 s
try: Crash the leader.
check: { hand: crash, then: became-leader }
solution:
  - { do: crash, whom: n1 }
done: Say here what there is to see now, and what follows from it.
\`\`\`
`;
}
