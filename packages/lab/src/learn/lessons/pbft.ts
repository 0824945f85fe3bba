import type { Lesson } from '../lesson.ts'

export const pbft: Lesson = {
  name: 'pbft',
  subject: 'PBFT',
  title: 'Who watches the leader?',
  idea: [
    'A leader makes things fast. But what if it is the leader who lies?',
    'In PBFT, four replicas tolerate one Byzantine node, a node that may lie. The leader, here called *primary*, only proposes an order. The others tell each other what they were told, and act once three of four say the same. Any two such groups of three share two replicas, and at least one of them is honest.',
    'So the primary cannot lie about the order. It can do something meaner: replica 0 serves one client, and acts as if it had never heard the other.',
  ],
  scene: {
    scenario:
      'protocol=pbft&nodes=4&network=wan&seed=1&clients=2&think-time=300ms&reads=0&byzantine=0=starves-clients&for=5s',
    askSeconds: 1.5,
    answerSeconds: 3.1,
  },
  question: {
    text: 'Everything that replica 0 sends is correct. How does it end?',
    choices: [
      'The second client waits for ever',
      'The others make replica 1 the primary',
      'The second client gives up and asks again later',
    ],
    answer: 'The others make replica 1 the primary',
    because:
      'The client had sent its request to everyone. The others see that it is not done, and after two seconds they move on to the next *view*, with the next primary.',
    action: 'Give it two seconds',
  },
  claim: {
    text: 'A new primary takes over all that was ordered before, and loses nothing.',
    checks: [
      {
        kind: 'model-check',
        protocol: 'pbft',
        world: 'four replicas, a view change: a primary that is silent from the start',
        text: 'Four replicas replace a silent primary: every order of events was tried.',
      },
    ],
  },
  page: 'protocols/pbft.md',
}
