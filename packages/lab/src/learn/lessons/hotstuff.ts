import type { Lesson } from '../lesson.ts'

export const hotstuff: Lesson = {
  name: 'hotstuff',
  subject: 'HotStuff',
  title: 'Do not tell everyone',
  idea: [
    'In PBFT, everyone tells everyone. With four replicas that is little. With a hundred, each vote goes to a hundred places, and there are a hundred votes.',
    'HotStuff sends each vote to one place. There the votes are put together, and signatures prove that they are real. The bundle is called a *certificate*, and whoever has it can show it to all.',
    'The leader changes with every step. So it matters to whom the votes go.',
  ],
  scene: {
    scenario:
      'protocol=hotstuff&nodes=7&network=wan&seed=1&clients=1&think-time=300ms&reads=0&for=2s',
    askSeconds: 0.112,
    answerSeconds: 0.2,
  },
  question: {
    text: 'Node 1 has sent its block to all. To whom do they send their votes?',
    choices: ['To node 1, which asked for them', 'To node 2, which leads next', 'To everyone'],
    answer: 'To node 2, which leads next',
    because:
      'Node 2 collects five of seven votes, and puts the certificate into its own block. So one message does two jobs: it proves the last step, and begins the next one.',
    action: 'Follow the votes',
  },
  claim: {
    text: 'A leader that equivocates cannot have two different blocks committed.',
    checks: [
      {
        kind: 'model-check',
        protocol: 'hotstuff',
        // oxlint-disable-next-line vocabulary/no-retired-words -- the name of a world
        world: 'four nodes, the first leader with two faces, two requests',
        text: 'Four nodes, the first leader of which shows a different face to some: every order of events was tried.',
      },
    ],
  },
  page: 'protocols/hotstuff.md',
}
