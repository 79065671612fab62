package io.omnipaxos.internal.operations.dashboard;

import io.omnipaxos.spring.LeaderOnly;
import java.util.Locale;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication.Type;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.config.web.server.ServerHttpSecurity;
import org.springframework.security.core.userdetails.ReactiveUserDetailsService;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetailsService;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.security.web.server.SecurityWebFilterChain;
import reactor.core.publisher.Mono;

/** An application with one job. Its paths need a login, except for those in the properties {@code public} and {@code operators}. */
@EnableAutoConfiguration
@EnableScheduling
@Import(PlainPasswords.class)
class SecuredApplication {

    @Value("${public:/error}")
    private String[] publicPaths;

    @Value("${operators:/admin}")
    private String[] operatorPaths;

    @LeaderOnly(job = "billing")
    @Scheduled(cron = "0 0 0 29 2 *")
    void bill() {}

    /** Each user has the role of the same name. */
    @Bean
    UserDetailsService users() {
        return name -> User.withUsername(name)
                .password("pass")
                .roles(name.toUpperCase(Locale.ROOT))
                .build();
    }

    @Bean
    ReactiveUserDetailsService reactiveUsers(UserDetailsService users) {
        return name -> Mono.just(users.loadUserByUsername(name));
    }

    @Bean
    @ConditionalOnWebApplication(type = Type.SERVLET)
    SecurityFilterChain servletRules(HttpSecurity http) {
        return http.authorizeHttpRequests(requests -> requests.requestMatchers(publicPaths)
                        .permitAll()
                        .requestMatchers(operatorPaths)
                        .hasRole("OPERATOR")
                        .anyRequest()
                        .authenticated())
                .csrf(csrf -> csrf.disable())
                .httpBasic(Customizer.withDefaults())
                .build();
    }

    @Bean
    @ConditionalOnWebApplication(type = Type.REACTIVE)
    SecurityWebFilterChain reactiveRules(ServerHttpSecurity http) {
        return http.authorizeExchange(requests -> requests.pathMatchers(publicPaths)
                        .permitAll()
                        .pathMatchers(operatorPaths)
                        .hasRole("OPERATOR")
                        .anyExchange()
                        .authenticated())
                .csrf(csrf -> csrf.disable())
                .httpBasic(Customizer.withDefaults())
                .build();
    }
}
