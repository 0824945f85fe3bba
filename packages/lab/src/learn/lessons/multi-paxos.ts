import type { Lesson } from '../lesson.ts'

export const multiPaxos: Lesson = {
  name: 'multi-paxos',
  subject: 'Multi-Paxos',
  title: 'Ask once, write often',
  idea: [
    'One decision is not much. A database needs thousands a second, in an order that all servers agree on: a *log*.',
    'One could run Paxos anew for each entry of the log. But its first half, asking for promises, does not depend on the value. So one server asks once, for all entries to come. It leads from then on, and a write takes a single round trip.',
    'The price is paid when the leader dies. Then somebody else must ask again.',
  ],
  scene: {
    scenario:
      'protocol=multi-paxos&nodes=5&network=wan&seed=1&clients=2&reads=0&think-time=250ms&fault=crash:leader@4s&for=9s',
    askSeconds: 4.2,
    answerSeconds: 6.4,
  },
  question: {
    text: 'Node 2 led, and is gone for good. Twelve writes were committed. How many of them are left?',
    choices: ['None', 'Those that the next leader happens to have', 'All twelve'],
    answer: 'All twelve',
    because:
      'Each was on three of five disks. The next leader asks three nodes what they have accepted, and so hears of every one. The thirteenth write follows.',
    action: 'Find a new leader',
  },
  claim: {
    text: 'An entry that is committed stays where it is, whoever leads.',
    checks: [
      {
        kind: 'model-check',
        protocol: 'multi-paxos',
        world: 'two nodes, two leaders, a write, a crash',
        text: 'Two leaders, a write and a crash: every order of events was tried.',
      },
    ],
  },
  page: 'protocols/multi-paxos.md',
}
