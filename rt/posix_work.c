#include "rt/posix_parts.h"
#include "rt/posix_threads.h"

static void on_thread(uv_work_t *uv)
{
    struct posix_work *work = uv->data;
    work->work(work);
}

static void on_loop(uv_work_t *uv, int status)
{
    struct posix_work *work = uv->data;
    (void)status; /* nobody cancels */
    SIM_ASSERT(work->loop->works > 0);
    work->loop->works--;
    work->loop->disturbed = true;
    work->done(work); /* it may be gone now */
}

void posix_work_start(struct posix_loop *loop, struct posix_work *work)
{
    work->uv.data = work;
    work->loop = loop;
    loop->works++;
    int err = uv_queue_work(&loop->uv, &work->uv, on_thread, on_loop);
    SIM_ASSERT(err == 0); /* libuv refuses a work without a function only */
}

struct errand {
    struct posix_work work; /* first */
    struct rt *rt;
    void (*function)(void *context);
    void *context;
    struct rt_condition done;
};

static void run_errand(struct posix_work *work)
{
    const struct errand *errand = (struct errand *)work;
    errand->function(errand->context);
}

static void end_errand(struct posix_work *work)
{
    struct errand *errand = (struct errand *)work;
    rt_signal(errand->rt, &errand->done);
}

void posix_on_thread(struct rt *rt, void (*work)(void *context), void *context)
{
    struct errand errand = {.work = {.work = run_errand, .done = end_errand},
                            .rt = rt,
                            .function = work,
                            .context = context};
    posix_work_start(posix_node_of(rt)->loop, &errand.work);
    enum rt_error err = rt_wait(rt, &errand.done, RT_FOREVER);
    SIM_ASSERT(err == RT_OK);
}
