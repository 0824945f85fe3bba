import type { Lesson } from '../lesson.ts'

export const paxos: Lesson = {
  name: 'paxos',
  subject: 'Paxos',
  title: 'A majority remembers',
  idea: [
    'Take any three of five servers, and then any other three. At least one is in both. All of Paxos rests on this.',
    'A value is decided once a majority has *accepted* it. Whoever wants to propose must first ask a majority what it has accepted. One of them is sure to know of any decision, and then the newcomer must propose that value in place of its own.',
    'Here nodes 3 and 4 have seen that `value 0` is decided. Both crash at once, and have told nobody.',
  ],
  scene: {
    scenario: 'protocol=paxos&nodes=5&network=wan&seed=3&param=proposers=2&fault=crash:3,4@171ms',
    askSeconds: 0.1715,
    answerSeconds: 1.02,
  },
  question: {
    text: 'Node 1 came to propose `value 1`. What will the three that are left decide?',
    choices: ['`value 0`', '`value 1`', 'Nothing: the decision is lost'],
    answer: '`value 0`',
    because:
      'Three nodes had accepted `value 0`, and only two of them can be gone. Whoever asks three nodes hears of it, and must propose it again.',
    action: 'Go on without them',
  },
  claim: {
    text: 'Two nodes never decide on different values.',
    checks: [
      {
        kind: 'model-check',
        protocol: 'paxos',
        world: 'one proposer, a crash, a message lost',
        text: 'Three nodes, a crash and a lost message: every order of events was tried.',
      },
    ],
  },
  page: 'protocols/paxos.md',
}
