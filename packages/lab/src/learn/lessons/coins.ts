import type { Lesson } from '../lesson.ts'

export const coins: Lesson = {
  name: 'coins',
  subject: 'Ben-Or',
  title: 'When in doubt, toss a coin',
  idea: [
    'Unlucky timing can keep a deterministic protocol from ever deciding. So let the protocol be random.',
    'In the protocol of Ben-Or, everybody holds 0 or 1, and there are rounds. In each, all tell each other what they hold. Whoever sees that a majority holds one value proposes it, and whoever sees enough such proposals decides.',
    'There are no clocks and no time-outs in it. Messages may take as long as they like.',
  ],
  scene: {
    scenario: 'protocol=ben-or&nodes=5&synchrony=async&seed=6',
    askSeconds: 0.0093,
    answerSeconds: 0.0116,
  },
  question: {
    text: 'Some hold 0 and some hold 1, and nobody sees a majority. What does each of them do?',
    choices: ['It waits until it sees one', 'It takes the value of node 0', 'It tosses a coin'],
    answer: 'It tosses a coin',
    because:
      'Sooner or later, enough coins fall on the same side. Here it takes five rounds. It could take more, but the chance that it goes on for ever is nil.',
    action: 'See how it ends',
  },
  claim: {
    text: 'Coins decide how long it takes. They cannot make two nodes decide differently.',
    checks: [
      {
        kind: 'model-check',
        protocol: 'ben-or',
        world: 'two against one, the first round, a crash',
        text: 'Two against one, a crash, and both sides of every coin: every order of events was tried.',
      },
    ],
  },
  page: 'protocols/ben-or.md',
}
