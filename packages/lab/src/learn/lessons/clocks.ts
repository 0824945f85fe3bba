import type { Lesson } from '../lesson.ts'

export const clocks: Lesson = {
  name: 'clocks',
  subject: 'Logical clocks',
  title: 'Which came first?',
  idea: [
    'Computers that are far apart have no common clock. Each has its own, and they disagree. So how can anyone say which of two events came first?',
    'By messages alone. A message is sent before it arrives: that much is certain, whatever the clocks say. Lamport made a clock of it, which only counts. It goes up by one at every event, and each message carries the count of its sender, its *stamp*.',
    'A process that gets a stamp from its own future sets its clock forward, beyond that stamp. So an effect always has a higher number than its cause.',
  ],
  scene: {
    scenario: 'protocol=lamport-clocks&nodes=3&network=wan&seed=1&for=300ms',
    askSeconds: 0.1033,
    answerSeconds: 0.1034,
  },
  question: {
    text: 'The clock of process 1 stands at 4. A message with stamp 6 arrives there. Where does the clock stand then?',
    choices: ['At 5', 'At 6', 'At 7'],
    answer: 'At 7',
    because:
      'Process 1 jumps past the stamp, and its arrival is an event of its own: one more than 6. Had the stamp been 2, the clock would stand at 5.',
    action: 'Let it arrive',
  },
  claim: {
    text: 'A cause always has a smaller number than its effect.',
    checks: [
      {
        kind: 'model-check',
        protocol: 'lamport-clocks',
        world: 'two processes, three steps, a message lost and one repeated',
        text: 'Two processes take three steps, one message is lost and one comes twice: every order of events was tried.',
      },
    ],
  },
  page: 'protocols/logical-clocks.md',
}
