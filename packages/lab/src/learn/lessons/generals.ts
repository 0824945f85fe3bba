import type { Lesson } from '../lesson.ts'

export const generals: Lesson = {
  name: 'generals',
  subject: 'Byzantine generals',
  title: 'Three are too few',
  idea: [
    'So far, servers crashed. Now one of them *lies*: it has a fault, or an owner who wants to cheat.',
    'The story is about generals around a city. The commander sends an order, and the lieutenants tell each other what they heard. All who are loyal must do the same, and obey if the commander is loyal.',
    'Here are three generals. The commander, 0, is loyal, and orders to attack. Lieutenant 2 lies about it.',
  ],
  scene: {
    scenario:
      'protocol=byzantine-generals&nodes=3&seed=2&param=traitors=1&byzantine=2=relays-opposite&allow-excess-faults',
    askSeconds: 0.0206,
    answerSeconds: 0.0309,
  },
  question: {
    text: 'Lieutenant 1 hears “attack” from the commander. Lieutenant 2 says that it heard “retreat”. What does lieutenant 1 do?',
    choices: ['It attacks, as ordered', 'It retreats', 'It finds out who lies'],
    answer: 'It retreats',
    because:
      'One says this, the other that, and either may be the traitor. It cannot tell, and falls back on what was agreed for such a case: retreat. The commander attacks alone.',
    action: 'Hear what they decide',
  },
  claim: {
    text: 'With one traitor, three are too few, and four are enough.',
    checks: [
      {
        kind: 'run',
        scenario:
          'protocol=byzantine-generals&nodes=3&seed=2&param=traitors=1&byzantine=2=relays-opposite&allow-excess-faults',
        verdict: 'violated',
        property: 'agreement',
        text: 'Three generals, one of whom lies: the loyal ones do different things.',
      },
      {
        kind: 'model-check',
        protocol: 'byzantine-generals',
        world: 'four generals, a lieutenant a traitor who says anything',
        text: 'Four generals, one of whom says whatever it likes to anyone: every lie was tried.',
      },
    ],
  },
  page: 'protocols/byzantine-generals.md',
}
