/** Prints the pages of the API reference as JSON, for the build of the site. */
import { cachedApiPages } from './cached-api-pages.ts'

process.stdout.write(JSON.stringify(await cachedApiPages()))
