import type { Lesson } from '../lesson.ts'

export const noEnd: Lesson = {
  name: 'no-end',
  subject: 'The impossible',
  title: 'Polite for ever',
  idea: [
    'The problem is called *consensus*: some servers propose values, and all must decide on the same one. It sounds easy, until you ask that they also finish.',
    'In 1985, Fischer, Lynch and Paterson proved that no fixed procedure can promise both, if one server may crash and messages may take any time. There is always an unlucky order of messages that keeps everything open.',
    'Here is such unlucky timing. Each server asks the others for their promise, and each promise cancels the one before. With equal delays, somebody always asks just before another can finish.',
  ],
  scene: {
    scenario: 'protocol=paxos&nodes=3&seed=1&fault=delay:20ms@0s+60s&param=backoffMs=0&for=2s',
    askSeconds: 0.1,
    answerSeconds: 2,
  },
  question: {
    text: 'Nobody crashes, and no message is lost. When do the three decide?',
    choices: [
      'After one more round',
      'Within two seconds',
      'Not in these two seconds, nor in the next',
    ],
    answer: 'Not in these two seconds, nor in the next',
    because:
      'Nearly a hundred rounds later, they are where they began. The way out is to break the rhythm: wait for a while, each for a random time. Real systems do just that.',
    action: 'Let them go on',
  },
  claim: {
    text: 'They never finish, but they never disagree either. What is wrong with a network can cost time, and not truth.',
    checks: [
      {
        kind: 'run',
        scenario: 'protocol=paxos&nodes=3&seed=1&fault=delay:20ms@0s+60s&param=backoffMs=0&for=60s',
        verdict: 'inconclusive',
        property: 'termination',
        text: 'A whole minute of the same: no decision, and no disagreement.',
      },
      {
        kind: 'run',
        scenario: 'protocol=paxos&nodes=3&seed=1&fault=delay:20ms@0s+60s&for=60s',
        verdict: 'held',
        text: 'The same network, but each server now waits for a random time before it asks again: they decide.',
      },
    ],
  },
  page: 'questions/flp.md',
}
