package com.example.support

import io.omnipaxos.fixtures.PostgresServer
import io.r2dbc.spi.ConnectionFactories
import io.r2dbc.spi.ConnectionFactory
import org.springframework.context.annotation.Bean
import org.springframework.context.annotation.Configuration
import org.springframework.context.annotation.Primary
import org.springframework.r2dbc.connection.R2dbcTransactionManager
import org.springframework.r2dbc.core.DatabaseClient

/** R2DBC on a PostgreSQL server that ends with the context. */
@Configuration(proxyBeanMethods = false)
class R2dbcTransactions {

    @Bean(initMethod = "create")
    fun server() = PostgresServer()

    @Bean
    fun connections(server: PostgresServer): ConnectionFactory =
        ConnectionFactories.get("r2dbc:postgresql://${server.administrator()}@127.0.0.1:${server.port()}/postgres")

    @Bean
    fun client(connections: ConnectionFactory) = DatabaseClient.create(connections)

    @Bean
    @Primary
    fun r2dbcManager(connections: ConnectionFactory) = R2dbcTransactionManager(connections)

    companion object {
        const val IS_INSTALLED = "com.example.support.R2dbcTransactions#isInstalled"

        @JvmStatic
        fun isInstalled() = PostgresServer().isInstalled
    }
}
