import type { Lesson } from '../lesson.ts'

export const raft: Lesson = {
  name: 'raft',
  subject: 'Raft',
  title: 'The leader that nobody hears',
  idea: [
    'Raft allows one leader in each *term*. A term is a number that only grows. Every message carries it, and a server that sees a higher one steps back at once.',
    'At 2.2 s the network is cut. Server 1 leads term 1, and is left with server 0. It still believes that it leads, and takes two more writes into its log. But an entry is committed only once three of five have it, and server 1 reaches two.',
    'On the other side, three servers hear no leader. Each waits for a time that it draws at random, so one is first: server 4. It asks for votes in term 2, gets three, and leads.',
  ],
  scene: {
    scenario:
      'protocol=raft&nodes=5&network=wan&seed=39&clients=2&reads=0&think-time=250ms&for=7s&fault=partition:0,1|2,3,4@2.2s+3s',
    askSeconds: 3.79,
    answerSeconds: 5.45,
  },
  question: {
    text: 'The cut heals. What becomes of the two entries that only servers 0 and 1 have?',
    choices: [
      'They are committed, late',
      'They are thrown away',
      'Both sides keep their own, and the logs differ',
    ],
    answer: 'They are thrown away',
    because:
      'Server 1 hears of term 2, steps back, and takes over the log of server 4. No client is cheated: none had an answer, so they had asked again, and server 4 has written what they wanted.',
    action: 'Heal and see',
  },
  claim: {
    text: 'Two leaders never share a term.',
    checks: [
      {
        kind: 'model-check',
        protocol: 'raft',
        world: 'two election timeouts',
        text: 'Three servers, two of which may stand for election: every order of events was tried.',
      },
    ],
  },
  page: 'protocols/raft.md',
}
