import type { Lesson } from '../lesson.ts'

export const silence: Lesson = {
  name: 'silence',
  subject: 'Failure detectors',
  title: 'Dead, or only slow?',
  idea: [
    'A server that has crashed says nothing. A server whose messages are late says nothing either. Seen from outside, the two look the same.',
    'So nobody can *know* that a server is dead. One can only suspect it: here, everyone sends a sign of life ten times a second, and suspects whoever has been silent for too long.',
    'How long is too long? A short wait finds crashes soon, and is often wrong. This detector learns: each time it was wrong about somebody, it waits longer for them.',
  ],
  scene: {
    scenario: 'protocol=failure-detector&nodes=5&seed=1&fault=delay:500ms@3s+1s&for=8s',
    askSeconds: 3.2,
    answerSeconds: 4,
  },
  question: {
    text: 'At 3.2 s all five processes are suspected. How many of them have crashed?',
    choices: ['All five', 'Some of them', 'None'],
    answer: 'None',
    because:
      'For a moment, every message took half a second longer. Nobody was dead. When the messages came, each suspicion was taken back.',
    action: 'Wait and see',
  },
  claim: {
    text: 'Once messages are timely again, the living are suspected no more, and the dead are.',
    checks: [
      {
        kind: 'run',
        scenario:
          'protocol=failure-detector&nodes=5&seed=1&fault=delay:500ms@3s+1s&fault=crash:1@5s&for=8s',
        verdict: 'held',
        text: 'The same run, in which process 1 does crash at 5 s: all others come to know it, and suspect nobody else.',
      },
      {
        kind: 'model-check',
        protocol: 'failure-detector',
        world: 'two processes, a crash, five ticks',
        text: 'Two processes and a crash: every order of events was tried.',
      },
    ],
  },
  page: 'protocols/failure-detector.md',
}
