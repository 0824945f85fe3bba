import { Top } from '../page/top.tsx'
import { challenges } from './challenges.ts'
import './learn.css'
import { lessons } from './lessons.ts'

/** @param missing a name in the address that is neither a lesson nor a challenge */
export function Contents({ missing }: { readonly missing: string | undefined }) {
  return (
    <>
      <Top screen="Learn" />
      <main class="contents essay">
        {missing && (
          <p class="broken" role="alert">
            There is no lesson or challenge called '{missing}'.
          </p>
        )}
        <h2>How computers agree</h2>
        <p>
          Twelve short lessons, from clocks to Bitcoin. Each has one idea and asks for your
          prediction. A real run gives the answer.
        </p>
        <ol>
          {lessons.map(({ name, subject, title }, index) => (
            <li key={name}>
              <a href={`#learn=${name}`}>
                <small>
                  {index + 1} · {subject}
                </small>{' '}
                <b>{title}</b>
              </a>
            </li>
          ))}
        </ol>
        <h3>Challenges</h3>
        <ol>
          {challenges.map(({ name, title, task }) => (
            <li key={name}>
              <a href={`#challenge=${name}`}>
                <b>{title}</b> <small>{task}</small>
              </a>
            </li>
          ))}
        </ol>
      </main>
    </>
  )
}
