import type { Lesson } from '../lesson.ts'

export const badWeather: Lesson = {
  name: 'bad-weather',
  subject: 'Partial synchrony',
  title: 'Safe now, done later',
  idea: [
    'The generals had a comfort that networks do not give: every message came in time. Without any bound on time, we know that nothing can be promised. Is there something in between?',
    'Dwork, Lynch and Stockmeyer found it. Suppose that the network behaves badly for a while, and well *from some moment on*. Nobody has to know when that is.',
    'Then one can build in two parts. What must never happen is kept from happening by votes and locks, at all times. What must happen in the end waits for good weather.',
  ],
  scene: {
    scenario: 'protocol=dls&nodes=4&network=wan&synchrony=partial:5s&seed=2',
    askSeconds: 3,
    answerSeconds: 17,
  },
  question: {
    text: 'Until 5 s, the network may hold up any message for as long as it likes. What can it do to these four?',
    choices: [
      'Make two of them decide differently',
      'Keep them from deciding until later',
      'Nothing at all',
    ],
    answer: 'Keep them from deciding until later',
    because:
      'They go through their phases and get nowhere. When messages come in time again, the next coordinator collects what it needs, and all decide on one value.',
    action: 'Wait for better weather',
  },
  claim: {
    text: 'They may decide late, and never differently.',
    checks: [
      {
        kind: 'run',
        scenario: 'protocol=dls&nodes=4&network=wan&synchrony=partial:5s&seed=2',
        verdict: 'held',
        text: 'The run of this lesson: nobody decides before 5 s, and all decide on the same value after it.',
      },
      {
        kind: 'model-check',
        protocol: 'dls',
        world: 'two processors of different minds, four rounds',
        text: 'Two that want different things, through four rounds: every order of events was tried.',
      },
    ],
  },
  page: 'protocols/dls.md',
}
