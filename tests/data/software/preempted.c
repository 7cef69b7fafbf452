/* For software-calls.sh: two threads count without a lock, and compute under a stream of signals.
 * Prints how many counts were lost. The status is 1 if preemption has changed a result or failed a call. */
#include <pthread.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/time.h>
#include <unistd.h>

enum { ROUNDS = 200 };

static volatile int count, is_wrong;
static volatile uint64_t seed = 1;
static uint64_t wanted;

static uint64_t compute(void)
{
    uint64_t words[64] = {seed}, sum = 0;
    double real = 1;
    for (int i = 1; i < 64; i++) {
        words[i] = (words[i - 1] * UINT64_C(6364136223846793005)) + (sum >> i);
        real += (double)(words[i] % 1000) / real;
        sum ^= words[sum % 64];
    }
    return sum + (uint64_t)real;
}

static void on_alarm(int number)
{
    (void)number;
}

static void *work(void *unused)
{
    for (int i = 0; i < ROUNDS; i++) {
        usleep(1000);
        int before = count;
        uint64_t result = compute();
        count = before + 1;
        if (result != wanted || write(1, "", 0) != 0) {
            is_wrong = 1;
        }
    }
    return unused;
}

int main(void)
{
    pthread_t other;
    wanted = compute();
    signal(SIGALRM, on_alarm);
    setitimer(ITIMER_REAL, &(struct itimerval){{0, 1700}, {0, 1700}}, NULL);
    pthread_create(&other, NULL, work, NULL);
    work(NULL);
    pthread_join(other, NULL);
    printf("%d\n", (2 * ROUNDS) - count);
    return is_wrong;
}
