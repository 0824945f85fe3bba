import type { Lesson } from '../lesson.ts'

export const nakamoto: Lesson = {
  name: 'nakamoto',
  subject: 'Nakamoto',
  title: 'Nothing is ever certain',
  idea: [
    'All protocols so far count votes, so they must know who may vote. In Bitcoin anyone may join, under a thousand names. So it does not count names, but *work*.',
    'Miners search for a number that is hard to find. Whoever finds one may add a block. If there are two branches, the one with more work in it counts. The others are given up, with all payments in them.',
    'A merchant got a payment in block 9. He waits for one more block, as people told him, and hands over the goods. But node 0, with 30% of the hash power, has worked on a branch of its own, and has shown it to nobody.',
  ],
  scene: {
    scenario:
      'protocol=nakamoto&nodes=4&network=lan&seed=15&byzantine=0=double-spend&hash-power=30,30,20,20&param=attackConfirmations=2&param=confirmations=2&workload=payments&clients=4&until=60',
    askSeconds: 140,
    answerSeconds: 146.2,
  },
  question: {
    text: 'At 140 s everybody agrees on the chain up to block 10. Is the payment safe?',
    choices: [
      'Yes: all honest nodes agree',
      'Yes: the attacker has less than half of the work',
      'No',
    ],
    answer: 'No',
    because:
      'At 146 s node 0 finds its block 11, and shows all three at once. Its branch is longer, so everyone joins it. The payment is gone, and so are the goods.',
    action: 'Watch node 0',
  },
  claim: {
    text: 'Each further block makes it less likely. Nothing makes it impossible.',
    checks: [
      {
        kind: 'run',
        scenario:
          'protocol=nakamoto&nodes=4&network=lan&seed=15&byzantine=0=double-spend&hash-power=30,30,20,20&param=attackConfirmations=2&param=confirmations=2&workload=payments&clients=4&until=60',
        verdict: 'violated',
        property: 'no double spend among final payments',
        text: 'Two confirmations: a payment that was called final is undone.',
      },
      {
        kind: 'run',
        scenario:
          'protocol=nakamoto&nodes=4&network=lan&seed=15&byzantine=0=double-spend&hash-power=30,30,20,20&param=attackConfirmations=6&param=confirmations=6&workload=payments&clients=4&until=60',
        verdict: 'held',
        text: 'The same seed, but merchants wait for six: the attacker is never far enough ahead.',
      },
    ],
  },
  page: 'questions/how-many-confirmations.md',
}
