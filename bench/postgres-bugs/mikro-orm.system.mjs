// A shop that stores each order in an explicit transaction of MikroORM.
import { defineSystem } from 'quorate/system'
import {
  acknowledgedAreListed,
  connection,
  httpClient,
  requireVersion,
  runSql,
  serve,
} from './service.mjs'

async function openOrm() {
  const { EntitySchema, MikroORM } = await import('@mikro-orm/core')
  const Order = new EntitySchema({
    name: 'Order',
    tableName: 'orders',
    properties: { id: { type: 'string', primary: true }, cents: { type: 'number' } },
  })
  return await MikroORM.init({
    driver: requireVersion('mikro-orm-postgresql').PostgreSqlDriver,
    entities: [Order],
    dbName: connection.database,
    driverOptions: { connection: { ...connection } },
    cache: { enabled: false },
  })
}

async function start({ port }) {
  const orm = await openOrm()
  await serve(port, {
    async order({ id, cents }) {
      const em = orm.em.fork()
      await em.begin()
      try {
        em.persist(em.create('Order', { id, cents }))
        await em.commit()
      } catch (error) {
        await em.rollback()
        throw error
      }
      return 'stored'
    },
    async list() {
      const orders = await orm.em.fork().find('Order', {})
      return orders.map(({ id }) => id)
    },
  })
}

export default defineSystem({
  roles: {
    shop: { count: 2, start, restart: 'always' },
    db: {
      service: 'postgres',
      schema: () => runSql('CREATE TABLE orders (id text PRIMARY KEY, cents integer NOT NULL)'),
    },
  },
  client: ({ server }) => httpClient(server.port, ['order', 'list']),
  requests: (random) => () => ({
    type: 'order',
    id: `order${random.nextUint32()}`,
    cents: 100 + random.below(10_000),
  }),
  readOnly: ['list'],
  finalRequests: [{ type: 'list' }],
  properties: { 'every acknowledged order is stored': acknowledgedAreListed('order', 'is lost') },
})
